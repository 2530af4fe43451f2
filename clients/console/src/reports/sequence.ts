import type { Report, ReportForm } from '../wire/types'

/** A report's place in its thread: the first report is 0, and the final one comes last. */
const position = (r: Report): number => (r.stage === 'final' ? Number.MAX_SAFE_INTEGER : r.number ?? 0)
const sameThread = (a: Report, b: Report): boolean =>
  !!a.incoming && !!b.incoming && a.site === b.site && a.unit === b.unit && a.thread === b.thread

/** When a report's figures were known. Behind a cut link, that is long before its arrival. */
export const writtenAt = (r: Report): number => {
  if (!r.incoming) return r.at
  const sendersTime = r.unit ? r.form.learned : r.signed // only a site's report is signed
  return Math.min(r.at, sendersTime || r.at)
}

/** Reports from the oldest figures to the latest. */
export function inSequence(reports: Report[]): Report[] {
  // A sender's clock may be set back, so a follow-up never counts as older than what came before it.
  const before = (r: Report) => reports.filter((x) => sameThread(x, r) && position(x) < position(r) && x.at <= r.at)
  const times = new Map(reports.map((r) => [r, Math.max(writtenAt(r), ...before(r).map(writtenAt))]))
  return [...reports].sort((a, b) =>
    times.get(a)! - times.get(b)! || a.at - b.at || (a.signed ?? 0) - (b.signed ?? 0) || position(a) - position(b))
}

/**
 * The latest value of each figure in a sequence of reports. A value that our own report has only copied keeps the
 * age of its source, so that it doesn't hide a newer one that was still on its way.
 */
export function latestValues<K extends 'counts' | 'supplies' | 'details'>(sequence: Report[], key: K): ReportForm[K] {
  const stated: { at: number; entry: [string, unknown] }[] = []
  const knownAt = (at: number) => Object.fromEntries(stated.filter((s) => s.at <= at).map((s) => s.entry))
  for (const r of sequence) {
    // Our own form was prefilled with the values known at that time. Only those changed in it are news.
    const offered = r.incoming ? {} : knownAt(r.at)
    for (const entry of Object.entries(r.form[key] ?? {})) if (offered[entry[0]] !== entry[1]) stated.push({ at: r.at, entry })
  }
  return Object.fromEntries(stated.map((s) => s.entry)) as ReportForm[K]
}
