import { useFloor } from '../floor/store'
import { aimAt } from '../groups/muster'
import { i18n } from '../i18n'
import { useMap } from '../map/store'
import { takeAlert } from '../matter/deeds'
import { canTalkWith, talkWith } from '../people/talk'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { toast } from '../ui/toast'
import type { Alert, Num } from '../wire/types'
import { supportOf } from './support'

/** The helpers' group comes first, so that the sender's answer reaches them too. */
function groupOf(a: Alert): Num | undefined {
  const [record, support] = [useRecord(), supportOf(a)?.number]
  return record.members.has(`${support}/${a.unit}`) ? support : record.groups.get(a.group ?? 0)?.number
}

export const canTalk = (a: Alert): boolean => !!groupOf(a) || canTalkWith(a.unit)

/** The one click from an alert to its sender: it takes the alert, shows its place, and aims the talk key at them. */
export async function talk(a: Alert): Promise<void> {
  const [floor, map, group] = [useFloor(), useMap(), groupOf(a)]
  // Speech doesn't wait for the record, which may have no quorum.
  if (useSession().has('talk_anywhere')) void attempt(() => takeAlert(a))
  const place = map.placeOf(a)
  if (place) map.region = [place]
  if (group) {
    aimAt(group)
    await floor.join(String(group)) // the answer says who is there
  }
  // The sender may have left the alert's group.
  const seats = floor.states.get(String(group))?.seats ?? []
  const aimedElsewhere = !!group && floor.selected.join() !== String(group)
  if (aimedElsewhere || seats.some((seat) => seat.unit === a.unit)) return
  if (canTalkWith(a.unit)) await talkWith(a.unit, !a.exercise)
  else toast(i18n.global.t('alerts.may_not_hear', { name: useRecord().nameOf(a.unit) }), 'error')
}
