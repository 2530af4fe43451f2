import type { Burst, ID, Num, Stream, Talk } from '../wire/types'

/**
 * Which of the streams a phone lets through when several groups talk at once: a small loudspeaker makes two
 * voices into none. An emergency comes first, then the chosen group, then whatever was there before.
 */
export function scan(streams: (Stream | null)[], main: Talk | undefined, now?: ID): Stream | undefined {
  const here = streams.filter((s): s is Stream => !!s)
  const best = (of: Stream[]) => of.find((s) => s.burst === now) ?? of[0]
  return best(here.filter((s) => s.emergency)) ?? best(here.filter((s) => s.talk === main)) ?? best(here)
}

/** A stream begins and ends a little apart from its recording. */
const SLACK_MS = 800
const MOST = 32

/** Listened notes for how long the latest bursts were let through. A burst that was heard in part counts as missed. */
export class Listened {
  private began = 0
  private ms = new Map<ID, number>()
  begin(now: number): void { this.began = now }
  end(id: ID, now: number): void {
    this.ms.set(id, (this.ms.get(id) ?? 0) + now - this.began)
    if (this.ms.size > MOST) this.ms.delete(this.ms.keys().next().value!)
  }
  whole(b: Burst): boolean {
    const ms = this.ms.get(b.id) ?? 0
    return ms > 0 && ms >= b.duration_ms - SLACK_MS
  }
}

/** Older speech would be taken for news. */
const STALE_MS = 6 * 3600e3
/** A press of the key without a word. */
const LEAST_MS = 700
/** By then the page knows whether it has heard the end of a burst. */
const OVER_MS = 2000

/** Speech of others in these groups that was not heard here, in the order in which it was spoken. */
export function missed(bursts: Iterable<Burst>, groups: Num[], heard: ReadonlySet<ID>, unit: Num, since: number, now: number): Burst[] {
  const from = Math.max(since, now - STALE_MS)
  return [...bursts]
    .filter((b) => b.start > from && b.start + b.duration_ms < now - OVER_MS && b.duration_ms >= LEAST_MS && b.talker !== unit && !heard.has(b.id)
      && b.groups?.some((g) => groups.includes(g)))
    .sort((a, b) => Number(!!b.emergency) - Number(!!a.emergency) || a.start - b.start)
}

/** The speech that somebody means by "say again". */
export const last = (bursts: Iterable<Burst>, groups: Num[], unit: Num): Burst | undefined =>
  [...bursts].filter((b) => b.duration_ms >= LEAST_MS && b.talker !== unit && b.groups?.some((g) => groups.includes(g))).sort((a, b) => b.start - a.start)[0]
