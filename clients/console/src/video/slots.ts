import { markRaw } from 'vue'
import type { ID, VideoSlot } from '../wire/types'
import { isNone } from './source'

/** The number of sources that a page can watch at a time: its connection's receive slots. */
export const SLOTS = 16
/** Pictures may still arrive after a slot was freed. They must not appear under another name. */
export const DRAIN_MS = 300
/** The pauses before a source that ended is requested again. */
const RETRY_MS = [1000, 2000, 5000, 10000, 20000]

/** After these reasons the source doesn't exist any more. */
const FINAL_REASONS = ['recording_over']

/** One source on one slot, shared by all viewers (Picture components) that show it. */
export interface Seat {
  /** A serial number, by which late callbacks notice that the slot was reused. */
  n: number
  source: ID
  /** The simulcast layer (resolution); 0 is the smallest. */
  layer: number
  message?: ID
  /** The slot is being freed. */
  leaving: boolean
  /** The server's latest report. */
  now?: VideoSlot
  /** Why the source has ended. */
  ended?: string
  /** The number of requests since the last picture. */
  tries: number
}
/** What one viewer wants to show. */
interface Wish { source: ID; layer: number; message?: ID }
type Ask = (t: 'watch' | 'unwatch', fields: Record<string, unknown>) => Promise<unknown>
const reasonOf = (err: unknown): string => String((err as { reason?: string }).reason ?? 'unreachable')

/**
 * Gives each requested source a slot, and requests pictures for the largest viewer that shows it. The wishes
 * are kept, so that everything can be requested again after a lost link.
 */
export class Slots {
  readonly seats: (Seat | undefined)[] = Array<Seat | undefined>(SLOTS).fill(undefined)
  private wishes = new Map<number, Wish>()
  private lastSerial = 0
  /**
   * One retry timer for each seat. The server treats too many requests as an attack and closes the
   * connection, including speech.
   */
  private retryTimers = markRaw(new Map<number, ReturnType<typeof setTimeout>>())

  constructor(private ask: Ask) {}

  /** A viewer wants to show a source, at most in this layer. message: the message that shared it. */
  want(viewer: number, source: ID, layer: number, message?: ID): void {
    const previous = this.wishes.get(viewer)
    if (previous?.source === source && previous.layer === layer) return
    this.wishes.set(viewer, { source, layer, message })
    this.settle()
  }
  drop(viewer: number): void { if (this.wishes.delete(viewer)) this.settle() }
  get idle(): boolean { return this.wishes.size === 0 }

  /** The slot of a source. -1: it has none, because all are taken. */
  of(source: ID): number { return this.seats.findIndex((s) => s && !s.leaving && s.source === source) }

  /** Handles the server's report about a slot. A report without a source says that the source has ended. */
  take(m: VideoSlot): void {
    const seat = this.seats[m.slot]
    if (!seat || seat.leaving) return
    if (!isNone(m.source)) {
      if (m.source !== seat.source) return
      // Step 'nothing' means no pictures yet. Keep counting tries: a camera being called may still refuse.
      Object.assign(seat, { now: m, ended: undefined, tries: m.step === 'nothing' ? seat.tries : 0 })
      this.cancelRetry(seat.n)
    } else if (m.why !== 'closed') this.markEnded(m.slot, m.why || 'ended')
  }

  /** After a new connection or a move to another node, the server knows no requests, so all are repeated. */
  renew(): void {
    this.seats.forEach((s, i) => { if (s?.leaving) this.seats[i] = undefined })
    this.settle()
    this.seats.forEach((s, i) => {
      if (s && !FINAL_REASONS.includes(s.ended ?? '')) {
        s.now = undefined
        s.tries = 0
        void this.watch(i)
      }
    })
  }

  /** Sources that are online again are requested at once. */
  revive(online: (source: ID) => boolean): void {
    this.seats.forEach((s, i) => { if (s?.ended && !s.leaving && online(s.source)) void this.watch(i) })
  }

  /** Makes the seats match the wishes: frees unwanted slots, and requests new sources and changed layers. */
  private settle(): void {
    const wanted = new Map<ID, number>()
    for (const w of this.wishes.values()) wanted.set(w.source, Math.max(wanted.get(w.source) ?? 0, w.layer))
    this.seats.forEach((s, i) => { if (s && !s.leaving && !wanted.has(s.source)) void this.leave(i) })
    for (const [source, layer] of wanted) {
      const currentSlot = this.of(source)
      const needsSlot = currentSlot < 0
      const target = needsSlot ? this.seats.indexOf(undefined) : currentSlot
      if (target < 0) continue // no slot is free; settle runs again when one has been freed
      if (needsSlot) {
        const message = [...this.wishes.values()].find((w) => w.source === source && w.message)?.message
        this.seats[target] = { n: ++this.lastSerial, source, layer, message, leaving: false, tries: 0 }
      } else if (this.seats[currentSlot]!.layer === layer) continue
      this.seats[target]!.layer = layer
      void this.watch(target)
    }
  }

  private async watch(slot: number): Promise<void> {
    const seat = this.seats[slot]!
    const { n, source, layer, message } = seat
    this.cancelRetry(n)
    seat.tries++
    try { await this.ask('watch', { slot, source, layer, ...(message ? { message } : {}) }) } catch (err) {
      // The server reports an offline source twice: for the slot, and as the answer. The first report is more
      // precise.
      if (this.seats[slot]?.n === n && !this.retryTimers.has(n)) this.markEnded(slot, reasonOf(err))
    }
  }

  private async leave(slot: number): Promise<void> {
    const seat = this.seats[slot]!
    seat.leaving = true
    this.cancelRetry(seat.n)
    await this.ask('unwatch', { slot }).catch(() => undefined)
    setTimeout(() => { if (this.seats[slot]?.n === seat.n) { this.seats[slot] = undefined; this.settle() } }, DRAIN_MS)
  }

  private markEnded(slot: number, why: string): void {
    const seat = this.seats[slot]!
    Object.assign(seat, { ended: why, now: undefined })
    this.cancelRetry(seat.n)
    if (FINAL_REASONS.includes(why) || seat.leaving) return
    const retryIndex = Math.min(Math.max(seat.tries, 1), RETRY_MS.length) - 1
    this.retryTimers.set(seat.n, setTimeout(() => {
      if (this.seats[slot]?.n === seat.n) void this.watch(slot)
    }, RETRY_MS[retryIndex]))
  }

  /** Cancels the retry timer of the seat with serial number n. */
  private cancelRetry(n: number): void { clearTimeout(this.retryTimers.get(n)); this.retryTimers.delete(n) }
}
