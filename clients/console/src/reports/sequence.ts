import type { Report } from '../wire/types'

const position = (r: Report): number => (r.stage === 'final' ? Number.MAX_SAFE_INTEGER : r.number ?? 0)
const sameThread = (a: Report, b: Report): boolean =>
  !!a.incoming && !!b.incoming && a.site === b.site && a.unit === b.unit && a.thread === b.thread

/** When a report's figures were known. Behind a cut link, that is long before its arrival. */
export const writtenAt = (r: Report): number =>
  Math.min(r.at, (r.incoming && (r.unit ? r.form.learned : r.signed)) || r.at)

/** Reports from the oldest figures to the latest. */
export function inSequence(reports: Report[]): Report[] {
  // A sender's clock may be set back, so a follow-up never counts as older than what came before it.
  const before = (r: Report) => reports.filter((x) => sameThread(x, r) && position(x) < position(r) && x.at <= r.at)
  const times = new Map(reports.map((r) => [r, Math.max(writtenAt(r), ...before(r).map(writtenAt))]))
  return [...reports].sort((a, b) =>
    times.get(a)! - times.get(b)! || a.at - b.at || (a.signed ?? 0) - (b.signed ?? 0) || position(a) - position(b))
}
