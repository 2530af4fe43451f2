import { hereSince, STANDS_MS } from '../record/inbox'
import type { Num, Patch, RollCall, RollEntry, Summary, Totals } from '../wire/types'

/** The most people that the server puts on an order's list. */
export const MAX_ENTRIES = 2000

/** The groups that an order reaches, with everything patched to them. */
export const reached = (to: Num[], patchOf: (n: Num) => Patch | undefined): Num[] => [...new Set(to.flatMap((n) => patchOf(n)?.groups ?? [n]))]
/** Another site's order has no groups here if it only names people. */
export const groupsOf = (r: RollCall): Num[] => r.groups ?? (r.group ? [r.group] : [])
export const realThenNewest = (a: RollCall, b: RollCall): number =>
  Number(!!a.exercise) - Number(!!b.exercise) || b.start - a.start
/** The open orders (撤离). */
export const openOrders = (all: Iterable<RollCall>): RollCall[] =>
  [...all].filter((r) => r.order && !r.end).sort(realThenNewest)
/** Whether people must still obey an order, confirmed or not. The server's rule is `RollCall.Stands`. */
export const stands = (r: RollCall, now: number): boolean =>
  !!r.order && !r.called_off
  && (!!r.until_called_off || (!(r.exercise && r.end) && now - hereSince(r.start, r.came) < STANDS_MS))
export const standingOrders = (all: Iterable<RollCall>, now: number): RollCall[] =>
  [...all].filter((r) => stands(r, now)).sort(realThenNewest)
/** The standing orders that have a person on their list. */
export const standingFor = (all: Iterable<RollCall>, unit: Num, now: number): RollCall[] =>
  standingOrders(all, now).filter((r) => entryOf(r, unit))
/** The entries that haven't confirmed. Those who may not have heard the order (`absent`) come last. */
export const missing = (r: RollCall): RollEntry[] =>
  r.called.filter((e) => e.state !== 'answered').sort((a, b) => Number(a.absent ?? false) - Number(b.absent ?? false))
export const confirmed = (r: RollCall): RollEntry[] => r.called.filter((e) => e.state === 'answered').sort((a, b) => (a.at ?? 0) - (b.at ?? 0))
/** An order's totals, as the server counts them. Until they have come, its list serves: an event has no totals. */
export const totalsOf = (r: RollCall, summary?: Summary): Totals =>
  summary?.totals ?? r.totals ?? { meant: r.called.length, confirmed: confirmed(r).length }
/** Whether an order's people are still asked to confirm it. The server's rule is `RollCall.Asks`. */
export const asks = (r: RollCall, now: number): boolean => stands(r, now) && r.cause !== 'stopped'
/** How an entry was confirmed. For "word": a dispatcher (user) spoke with the person. */
export function how(e: RollEntry): { by: 'key' | 'message' | 'call_list' | 'text' | 'word'; user: string } {
  const word = 'word:'
  if (e.how?.startsWith(word)) return { by: 'word', user: e.how.slice(word.length) }
  return { by: e.how === 'message' || e.how === 'call_list' || e.how === 'text' ? e.how : 'key', user: '' }
}
/** A person's entry in an order's list. */
export const entryOf = (r: RollCall, unit: Num): RollEntry | undefined => r.called.find((e) => !!unit && e.unit === unit && !e.net)

/** The site has no way to ring a partner or its device. */
export const isPartners = (e: RollEntry): boolean => !!e.net?.startsWith('partner/')
