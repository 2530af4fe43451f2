import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { now } from '../ui/time'
import { toast } from '../ui/toast'
import { post } from '../wire/http'
import type { ID, Num, Temporary, TemporaryReply } from '../wire/types'
import { useLeftOut } from './leftout'

/** A group that is made on the spot lasts a night's shift. */
const MINUTES = 12 * 60
const HOUR_MS = 3600e3
const MAX_NAME = 20

/** The groups that this page has made, by their people. A second action on the same people uses the same group. */
const made = new Map<string, TemporaryReply>()

/** A second group of a name gets a number in front, where no narrow row cuts it off. */
function unusedName(wanted: string): string {
  const taken = new Set(useRecord().groupList.map((g) => g.name))
  const short = [...wanted].slice(0, MAX_NAME).join('')
  let name = short
  for (let n = 2; taken.has(name); n++) name = `(${n}) ${short}`
  return name
}

/**
 * Puts people into a temporary group with this dispatcher, who listens to it. Returns its number. `alert` is the
 * call for help that it is for.
 */
export const muster = (name: string, units: Num[], alert?: ID): Promise<Num> =>
  musterWith(name, units, { alert, partial: true })

/** Like `muster`, for a person of another site, with which the group is shared. */
export const musterAcross = (name: string, unit: Num, site: number): Promise<Num> =>
  musterWith(name, [unit], { sites: [site] })

/** A group for the desks of a site and of all sites below it. */
export const musterBelow = (name: string, site: number): Promise<Num> => musterWith(name, [], { below: [site] })

async function musterWith(name: string, units: Num[], options: Partial<Temporary>): Promise<Num> {
  const [record, floor] = [useRecord(), useFloor()]
  // During an SOS, a phone's key follows only a group that was made after it.
  const alerts = [...record.alerts.values()].filter((a) => a.state !== 'cleared' && units.includes(a.unit))
  const sites = [...options.sites ?? [], ...options.below ?? []]
  const key = [options.alert, ...sites, ...units, ...alerts.map((a) => a.id)].sort().join()
  let group = made.get(key)
  if (!group || !(await isIntact(group, units))) {
    group = await post<TemporaryReply>('/groups/temporary', {
      name: unusedName(name), units, minutes: MINUTES, ...options,
    })
    record.groups.set(group.number, group)
    made.set(key, group)
  }
  useLeftOut().note(group)
  if (!floor.use(String(group.number)).listen) await floor.listen(String(group.number), true)
  return group.number
}

/** Whether a group lasts another hour, and nobody was moved in or out. */
async function isIntact({ number, ends = 0, left_out: leftOut = [] }: TemporaryReply, units: Num[]): Promise<boolean> {
  const record = useRecord()
  if (record.groups.get(number)?.ends !== ends || ends < now.value + HOUR_MS) return false
  await record.needMembers(number)
  const members = [...record.members.values()].filter((m) => m.group === number).map((m) => m.unit)
  const withMe = (list: Num[]) => [...new Set([useSession().unit, ...list])].sort().join()
  return withMe([...members, ...leftOut]) === withMe(units)
}

let aims = 0
/** Makes a group the only one that the talk key speaks to, and says so. */
export function aimAt(group: Num): void {
  const floor = useFloor()
  aims++
  if (floor.selected.join() !== String(group)) floor.held.drop() // a key that is down still speaks to the old groups
  floor.select(String(group), true, true)
  toast(i18n.global.t('groups.aimed_at', { name: useRecord().nameOf(group) }))
}

/**
 * Aims the key at a group that is being made, unless the dispatcher aims elsewhere first. Meanwhile the key has no
 * target, so that words for these people don't go to the old groups. After a failure it has those again.
 */
export async function aimWhenMade(making: Promise<Num>): Promise<void> {
  const floor = useFloor()
  const [thisAim, before] = [++aims, floor.selected]
  const stillWanted = () => thisAim === aims && !floor.selected.length
  floor.held.drop()
  for (const talk of before) floor.select(talk, false)
  try {
    const group = await making
    if (stillWanted()) aimAt(group)
  } catch (err) {
    if (stillWanted()) for (const talk of before) floor.select(talk, true)
    throw err
  }
}
