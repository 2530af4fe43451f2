import { firstPress } from '../alerts/presses'
import { useAlerts } from '../alerts/store'
import { ofZone } from '../alerts/zone'
import { useCalls } from '../calls/store'
import { isGrave } from '../messages/message'
import { useOutside } from '../messages/outside'
import { groupBy } from '../queue/order'
import { useQueue } from '../queue/store'
import { waitsForReader } from '../record/inbox'
import { isElsewhere } from '../sites/person'
import type { Alert, CallRecord, Message, QueueItem, QueueKind, QueuePart } from '../wire/types'

// A call for help must be in sight at once, even if the queue can't be read. So its event stands in for its item.

function kindOf(a: Alert): QueueKind {
  if (a.carries) return a.carries === 'unread' ? 'text' : a.carries === 'casualties' ? 'casualties' : 'plea'
  return ofZone(a) ? 'zone' : 'sos'
}

const alertPart = (a: Alert): QueuePart => ({
  kind: kindOf(a), object: 'alert', key: a.id, since: firstPress(a), stage: a.stage, exercise: a.exercise,
  words: a.text, taken_by: a.acked_by,
})
const textPart = (m: Message): QueuePart => ({
  kind: isGrave(m) ? 'plea' : 'text', object: 'message', key: m.id, since: m.at, stage: 0, exercise: m.exercise,
  words: m.text, unit: m.from, outside: !!m.outside, number: m.outside?.number, count: m.outside?.texts, unread: true,
})
const callPart = (c: CallRecord): QueuePart => ({
  kind: 'missed_call', object: 'call', key: c.id, since: c.start, stage: 0, exercise: c.exercise,
  who: c.from_name, unit: c.outside ? undefined : c.from,
})

/** The row of a part while no item has it: one for each alert, one for each person's pleas, and one for the rest. */
export const earlyID = (p: QueuePart): string => (p.object === 'alert'
  ? p.key
  : `texts-${p.kind === 'plea' ? p.number ?? p.unit : ''}-${p.exercise ?? ''}`)

/** An item names only one of its alerts, and doesn't list this site's carriers among its parts. */
function isBehindAnItem(a: Alert): boolean {
  const [queue, alerts] = [useQueue(), useAlerts()]
  if (!a.carries || isElsewhere(a.unit)) return false
  if (!queue.hasJudged(a)) return !queue.isUnknown // what it carries has a row already
  return a.state !== 'raised' || alerts.unacknowledged.some((other) => queue.itemOf(other.id))
}

/** Items for the open alerts, unread texts and missed calls that the server's queue hasn't told of. */
export function earlyItems(): QueueItem[] {
  const queue = useQueue()
  const parts = [
    ...useAlerts().open.filter((a) => !isBehindAnItem(a)).map(alertPart),
    ...useOutside().unread.filter(waitsForReader).map(textPart),
    ...queue.isUnknown ? useCalls().missed.map(callPart) : [],
  ].filter((p) => !queue.itemOf(p.key))
  return groupBy(parts, earlyID).map((own) => ({ id: earlyID(own[0]), lead: own[0], parts: own, stage: 0, counts: {} }))
}
