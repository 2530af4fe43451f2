import { entryOf, groupsOf, missing, realThenNewest, stands } from '../groups/orders'
import { hereSince, STANDS_MS } from '../record/inbox'
import { lifts, standing as currentNotices } from '../warnings/own'
import type { Alert, ID, InboxItem, Message, Num, OwnNotice, Receipt, RollCall } from '../wire/types'

/** What fills the screen until its reader has confirmed it. */
export interface Urgent {
  id: ID; kind: 'order' | 'alert' | 'notice' | 'message'; text: string; by: string; from?: Num; at: number; groups: Num[]; message?: ID;
  place?: { lat: number; lon: number }; drill: boolean; notice?: OwnNotice; callsOff?: ID
}

interface Known {
  orders: Iterable<RollCall>; alerts: Iterable<Alert>; messages: Iterable<Message>; receipts: ReadonlyMap<ID, Receipt>
  notices?: Iterable<OwnNotice>
  /** What the server has said is open. That is asked for however old it is. */
  open?: InboxItem[]
  /** Confirmed on this phone; the server may not know yet. */
  done: ReadonlySet<ID>
  /** The alerts to which the user is sent to help. */
  helping?: ID[]
  /** When the phone was enrolled. */
  since: number
  /** Whether a thing's exercise has ended, so that nobody waits for a confirmation. */
  exerciseOver?: (x: { exercise?: string; at: number; from?: Num }) => boolean
}
const flash = ['flash-override', 'flash']
/** Whether a message has to be confirmed, and not only read. */
export const fillsScreen = (m: Message): boolean => !!m.sign || flash.includes(m.precedence)
/** A group's messages from before this long ahead of the enrolment don't fill the screen, except standing orders. */
const LOOKBACK_MS = 10 * 60000
/** So many alerts of other people would hide what is meant for this user, so they come after it. */
const MANY_ALERTS = 3
const ranks = { order: 0, alert: 1, notice: 2, message: 3 }
/** Exercise items and all-clears rank after real messages. Alerts don't: one marked as exercise may be real. */
function rank(u: Urgent, amongManyAlerts: boolean): number {
  if (amongManyAlerts) return ranks.message + 0.5
  const isAllClear = !!u.notice && lifts(u.notice)
  const isExercise = u.drill && u.kind !== 'alert'
  return ranks[u.kind] + (isAllClear || isExercise ? ranks.message + 1 : 0)
}

/** The alerts of which the user is only a bystander, if they are many. */
export function manyAlerts(all: Urgent[], helping: ID[] = []): Urgent[] {
  const alerts = all.filter((u) => u.kind === 'alert' && !helping.includes(u.id))
  return alerts.length >= MANY_ALERTS ? alerts : []
}

/** People beyond an order's list get the order as a message. A call-off has a call list of its own. */
export const isCallListOf = (n: OwnNotice, u: Urgent): boolean =>
  u.id === n.order || u.id === n.order_message || (!!n.calls_off && n.calls_off === u.callsOff)

/** What this unit has still to confirm: orders, alerts, warnings and messages. Warnings go by urgency, the rest by time. */
export function urgent(known: Known, unit: Num, now: number): Urgent[] {
  const { orders, alerts, messages, receipts, notices = [], open = [], done, since, exerciseOver } = known
  const isRecent = (at: number) => at > now - STANDS_MS
  const signed = (id: ID | undefined) => !!id && receipts.get(id)?.state === 'signed'
  const out: Urgent[] = []
  const orderMessages = new Set<ID>()
  /** The orders whose confirmation no longer counts. */
  const voided = new Set<ID | undefined>()
  for (const o of orders) {
    if (!o.order) continue // a plain roll-call
    if (o.message) orderMessages.add(o.message)
    const ownEntry = entryOf(o, unit)
    if (ownEntry?.how === 'voided') voided.add(o.id)
    if (!ownEntry || o.called_off || ownEntry.state === 'answered' || signed(o.message)) continue
    if (!isRecent(hereSince(o.start, o.came)) && !stands(o, now)) continue
    // For an order from another site (`o.site`), the order's own end stands for the end of its exercise.
    const exerciseEnded = o.site ? o.exercise && o.end : exerciseOver?.({ exercise: o.exercise, at: o.start })
    if (exerciseEnded) continue
    out.push({
      id: o.id, kind: 'order', text: o.order, by: o.by, at: o.start, groups: o.group ? groupsOf(o) : [unit],
      message: o.message, drill: !!o.exercise,
    })
  }
  for (const a of alerts) {
    if (a.state === 'cleared' || a.unit === unit || !isRecent(hereSince(a.raised, a.came))) continue
    const place = a.lat !== undefined && a.lon !== undefined ? { lat: a.lat, lon: a.lon } : undefined
    out.push({
      id: a.id, kind: 'alert', text: a.text ?? '', by: a.by ?? '', from: a.unit, at: a.raised, groups: a.group ? [a.group] : [], place, drill: !!a.exercise,
    })
  }
  /** The orders whose call-off was confirmed by its message. */
  const knownOff = new Set<ID | undefined>()
  for (const m of messages) {
    if (m.calls_off && (done.has(m.id) || signed(m.id))) knownOff.add(m.calls_off)
    if (orderMessages.has(m.id) || m.from === unit || m.expired) continue
    const item = open.find((x) => x.id === m.id)
    const came = hereSince(m.at, m.came)
    if (signed(m.id) || !(item ? item.waits : isRecent(came)) || exerciseOver?.(m)) continue
    // A call-off from before the enrolment matters only to somebody who had its order, on an earlier phone.
    const isHistory = m.calls_off ? came < since && !item?.had_order : came < since - LOOKBACK_MS && !item?.order
    if (isHistory && !m.to.includes(unit)) continue
    const read = receipts.get(m.id)?.state === 'read'
    if (m.sign || (flash.includes(m.precedence) && !read)) {
      out.push({
        id: m.id, kind: 'message', text: m.text, by: m.by ?? '', from: m.from, at: m.at, groups: m.to, message: m.id,
        drill: !!m.exercise, callsOff: m.calls_off,
      })
    }
  }
  // An order and its call list ask once: the site takes a signature for either as one for both.
  const allNotices = [...notices]
  const confirmedLists = allNotices.filter((n) => done.has(n.id) && !voided.has(n.order))
  const due = out.filter((u) => !done.has(u.id) && !confirmedLists.some((n) => isCallListOf(n, u)))
  for (const n of currentNotices(allNotices)) {
    const orderConfirmed = signed(n.order_message) || [n.order, n.order_message].some((id) => id && done.has(id))
    const askedByOrder = due.some((u) => isCallListOf(n, u)) || (orderConfirmed && !voided.has(n.order))
    if (n.confirmed || done.has(n.id) || askedByOrder || knownOff.has(n.calls_off)) continue
    due.push({
      id: n.id, kind: 'notice', text: n.title, by: n.issuer ?? '', at: n.at, groups: [], drill: !!n.exercise, notice: n,
    })
  }
  const many = new Set(manyAlerts(due, known.helping))
  // Warnings of equal rank keep the order of urgency in which they were added. Otherwise the newest is first.
  return due.sort((a, b) => rank(a, many.has(a)) - rank(b, many.has(b)) || (a.notice ? 0 : b.at - a.at))
}

/**
 * The open orders of which this person sees more than their own entry. `missing` and `names` are the people
 * who haven't confirmed, by number and by name. `of` counts everybody on the list.
 */
export const lists = (orders: Iterable<RollCall>): { order: RollCall; missing: Num[]; names: string[]; of: number }[] =>
  [...orders].filter((o) => o.order && !o.end && o.called.length > 1).sort(realThenNewest).map((order) => {
    const pending = missing(order)
    return { order, missing: pending.map((e) => e.unit).filter(Boolean), names: pending.map((e) => e.name ?? '').filter(Boolean), of: order.called.length }
  })
