import type { Report } from '../wire/types'

const position = (r: Report): number => (r.stage === 'final' ? Number.MAX_SAFE_INTEGER : r.number ?? 0)
const sameThread = (a: Report, b: Report): boolean =>
  !!a.incoming && !!b.incoming && a.site === b.site && a.unit === b.unit && a.thread === b.thread

/** Number and time must agree: a restored site repeats numbers, and a clock may be set back. */
const replaces = (later: Report, r: Report): boolean =>
  sameThread(later, r) && position(later) > position(r) && (later.signed ?? 0) > (r.signed ?? 0)

/** Reports from the oldest to the latest. After a cut link one sender's reports come together, or out of turn. */
export function inSequence(reports: Report[]): Report[] {
  const countsFrom = (r: Report) => Math.min(r.at, ...reports.filter((x) => replaces(x, r)).map((x) => x.at))
  const times = new Map(reports.map((r) => [r, countsFrom(r)]))
  return [...reports].sort((a, b) =>
    times.get(a)! - times.get(b)! || (a.signed ?? 0) - (b.signed ?? 0) || position(a) - position(b))
}
