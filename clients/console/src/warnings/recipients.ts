import { rankOf } from '../people/rank'
import type { Recipient } from '../wire/types'
import { contains } from './division'

/** The person or their deputy (covered) has confirmed, or delivery is all that was required. */
const goalReached = (r: Recipient) => !!r.confirmed || !!r.covered || (!!r.delivered && !r.must_confirm)
/** Whether nothing more needs to be done for the person, also as a deputy. */
export const settled = (r: Recipient): boolean => goalReached(r) && !r.stand_in?.open
export const late = (r: Recipient): boolean => !!r.overdue && !goalReached(r)
/** Whether the system is calling the person, or a dispatcher has taken that over. */
export const onLine = (r: Recipient): boolean => !!r.calling || !!r.taken

export const leadersFirst = (a: Recipient, b: Recipient): number => rankOf(a.duty) - rankOf(b.duty)

/** The states that the server filters by. The page applies the same tests to events. */
const states = {
  '': () => true,
  unreached: (r: Recipient) => !r.delivered,
  unreachable: (r: Recipient) => !!r.unreachable,
  answered: (r: Recipient) => !!r.confirmed || !!r.covered,
  unconfirmed: (r: Recipient) => !!r.must_confirm && !settled(r),
  confirmed: (r: Recipient) => !!r.confirmed,
  to_call: (r: Recipient) => !!r.rule && !settled(r), // a person without a call rule isn't called
  calling: onLine,
  overdue: late,
  help: (r: Recipient) => !!r.answers?.help?.value,
  moved: (r: Recipient) => !!r.answers?.moved,
  at_post: (r: Recipient) => !!r.answers?.at_post?.value,
  away: (r: Recipient) => r.answers?.at_post?.value === 0,
}
export type State = keyof typeof states
/** q: a search text. only: a further test, which the browser applies to the server's answer. */
export interface Filter { state: State; division?: string; q?: string; only?: (r: Recipient) => boolean }

const ANSWER_STATES: State[] = ['help', 'moved', 'at_post', 'away']

export function matches(f: Filter, r: Recipient): boolean {
  // A row that doesn't count is shown only for what its person has told their township.
  const isShown = r.why !== 'merged' || (!!r.answers && r.sent?.means === 'site' && ANSWER_STATES.includes(f.state))
  if (!isShown || !states[f.state](r)) return false
  if (f.division && !contains(f.division, r.division)) return false
  if (f.only && !f.only(r)) return false
  return !f.q || r.name.includes(f.q) || !!r.duty?.includes(f.q) || String(r.unit) === f.q
}

const waits = (r: Recipient) => !late(r) && !onLine(r)
/** The lists of the call board. Nobody is in two, and an overdue person stays in place while being called. */
export const board = {
  overdue: { state: 'overdue' },
  calling: { state: 'calling', only: (r) => !late(r) && !(settled(r) && states.answered(r)) },
  left: { state: 'unconfirmed', only: waits },
  unreached: { state: 'to_call', only: (r) => waits(r) && !r.must_confirm },
  confirmed: { state: 'answered', only: settled },
} satisfies Record<string, Filter>

/** A recipient's cursor, as the server writes it. */
export const keyOf = (r: Recipient): string => `${r.site}/${r.unit}`
function compare(a: string, b: string): number {
  const [[siteA, unitA], [siteB, unitB]] = [a, b].map((key) => key.split('/').map(Number))
  return siteA - siteB || unitA - unitB
}

/** The recipients from one cursor up to the next. Without `next` the list ends here. */
export interface Page { from?: string; rows: Recipient[]; next?: string }

/** Applies changed recipients to a page, which keeps at most `limit` rows. */
export function fold(page: Page, changed: Recipient[], filter: Filter, limit: number): Page {
  const rows = new Map(page.rows.map((r) => [keyOf(r), r]))
  for (const r of changed) {
    const key = keyOf(r)
    if ((page.from && compare(key, page.from) < 0) || (page.next && compare(key, page.next) >= 0)) continue
    if (matches(filter, r)) rows.set(key, r); else rows.delete(key)
  }
  const sorted = [...rows.values()].sort((a, b) => a.site - b.site || a.unit - b.unit)
  return { from: page.from, rows: sorted.slice(0, limit), next: sorted.length > limit ? keyOf(sorted[limit]) : page.next }
}
