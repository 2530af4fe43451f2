import { watch } from 'vue'
import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { remembered } from '../ui/settings'
import { toast } from '../ui/toast'
import { get } from '../wire/http'
import type { Num, PositionGroups } from '../wire/types'

const SAME_CHANGE_MS = 300

/** The groups that were switched on for one stay at a position. `seat` is "<position number>@<time taken>". */
interface Seat { seat: string; groups: Num[] }

/**
 * Listens to a position's groups when somebody takes it. A group switched off later stays off, also after a
 * reload. The previous position's groups end with the change, except those selected for talking.
 */
export function keepDeskGroups(): void {
  const session = useSession()
  const floor = useFloor()
  const key = () => `guantong.seat.${session.name}`
  const seat = () => (session.phase === 'ready' && session.position ? `${session.position.number}@${session.position.since ?? 0}` : '')

  watch(seat, async (now) => {
    const before = remembered<Seat>(key(), { seat: '', groups: [] })
    if (!now || before.seat === now) return
    const position = session.position!
    let groups: Num[]
    // If the request fails, nothing is remembered, so the next load of the page tries again.
    try { groups = (await get<PositionGroups>(`/positions/${position.number}/groups`)).groups ?? [] } catch { return }
    if (seat() !== now) return // the position changed during the request
    localStorage.setItem(key(), JSON.stringify({ seat: now, groups } satisfies Seat))
    for (const n of before.groups) {
      if (!groups.includes(n) && !floor.use(String(n)).selected && floor.use(String(n)).listen) {
        void floor.listen(String(n), false)
      }
    }
    for (const n of groups) if (!floor.use(String(n)).listen) void floor.listen(String(n), true)
    if (groups.length) toast(i18n.global.t('folders.desk_on', { name: position.name, n: groups.length }))
  }, { immediate: true })
}

/** Listens to a temporary group as soon as this user is put into it, since somebody is about to talk there. */
export function hearNewGroups(): void {
  const [record, session, floor] = [useRecord(), useSession(), useFloor()]
  record.watch((ev) => {
    if (ev.type !== 'member' || ev.gone || ev.data?.unit !== session.unit) return
    const { group } = ev.data
    // A conference's group is temporary too, which only a later event of the same change tells.
    setTimeout(() => {
      const isTemporary = record.groupList.some((g) => g.number === group && g.kind === 'temporary')
      if (isTemporary && !floor.use(String(group)).listen) void floor.listen(String(group), true)
    }, SAME_CHANGE_MS)
  })
}

/** A caller for help talks only in the helpers' group, so every dispatcher listens there while the alert is open. */
export function hearHelpers(): void {
  const [record, session, floor] = [useRecord(), useSession(), useFloor()]
  const isOpen = (alert = '') => (record.alerts.get(alert)?.state ?? 'cleared') !== 'cleared'
  watch(() => record.groupList.filter((g) => isOpen(g.alert)).map((g) => String(g.number)), (talks, before) => {
    if (!session.has('talk_anywhere')) return
    for (const talk of talks) if (!before.includes(talk) && !floor.use(talk).listen) void floor.listen(talk, true)
  })
}
