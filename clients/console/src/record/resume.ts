import type { Event } from '../wire/types'

/** The next step after an event: apply these events, and fetch those after `gap` if it is set. */
export interface Step { apply: Event[]; gap?: number }

/**
 * Keeps the position in the event stream, so that no event is applied twice or skipped. Events wait here
 * until the first lists are loaded, or while earlier ones are missing.
 */
export class Resume {
  private waiting: Event[] = []
  private open = false
  /** The missing events were requested. Newer ones wait until they arrive. */
  private asked = false
  /**
   * `seq` is the number of the last event applied, or -1 if there was none. `sparse` says that the server leaves out
   * events that aren't for this user. It is set when a gap proves to be empty.
   */
  constructor(public seq = -1, private sparse = false) {}

  /** The server has sent all that is for this user up to seq. */
  skipTo(seq: number): void { if (this.open && !this.waiting.length) this.seq = Math.max(this.seq, seq) }

  /** Starts the stream after seq. Events wait until ready(). */
  begin(seq: number): void { this.seq = seq; this.open = this.asked = false; this.waiting = [] }

  /** The lists are loaded, or a request failed. Applies the waiting events, or repeats the request. */
  ready(): Step { this.open = true; this.asked = false; return this.drain() }

  take(ev: Event): Step {
    if (ev.seq <= this.seq) return { apply: [] }
    this.waiting.push(ev)
    return this.open && !(this.asked && ev.seq > this.seq + 1) ? this.drain() : { apply: [] }
  }

  /** Takes the fetched events. `complete`: the reply reaches up to the waiting events. */
  fill(events: Event[], complete: boolean): Step {
    const foundMissing = this.hasMissing(events)
    this.asked = false
    for (const ev of events) if (ev.seq > this.seq) this.waiting.push(ev)
    if (!complete) return this.drain(events.at(-1)?.seq)
    // The server has sent all it has, so drain past any remaining gap. Stay sparse if the gap was empty.
    const wasSparse = this.sparse
    this.sparse = true
    const step = this.drain()
    this.sparse = wasSparse || !foundMissing
    return step
  }

  /** Whether any of these events was missing here. The answer also repeats the waiting ones. */
  private hasMissing(events: Event[]): boolean {
    const known = new Set(this.waiting.map((ev) => ev.seq))
    const last = this.waiting.reduce((most, ev) => Math.max(most, ev.seq), -1)
    return events.some((ev) => ev.seq > this.seq && ev.seq < last && !known.has(ev.seq))
  }

  /** Gaps up to `fetchedTo` are events that this user may not see. */
  private drain(fetchedTo = -1): Step {
    this.waiting.sort((a, b) => a.seq - b.seq)
    const apply: Event[] = []
    while (this.waiting.length > 0) {
      const next = this.waiting[0]
      const followsGap = next.seq > this.seq + 1 && this.seq >= 0 && next.seq > fetchedTo
      if (followsGap && !this.sparse) {
        if (this.asked) return { apply }
        this.asked = true
        return { apply, gap: this.seq }
      }
      this.waiting.shift()
      if (next.seq <= this.seq) continue
      this.seq = next.seq
      apply.push(next)
    }
    return { apply }
  }
}
