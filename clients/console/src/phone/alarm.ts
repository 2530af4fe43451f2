/** Long enough not to happen in a pocket, short enough in need. */
export const HOLD_MS = 1000
/** How long a mistake can be undone with one touch. */
export const UNDO_MS = 5000

/**
 * The emergency key: held until it goes off. The alert leaves at once, since the phone may not live for
 * another five seconds; whoever only touched the key takes it back.
 */
export class Alarm {
  private began?: number
  private raised?: number
  /** This press has gone off already. */
  private done = false

  down(now: number): void {
    if (this.began === undefined) [this.began, this.done] = [now, false]
  }
  /** How much of the time the key has been held, 0 to 1. */
  part(now: number): number { return this.began === undefined ? 0 : Math.min(1, (now - this.began) / HOLD_MS) }
  /** True once for each press that was held long enough. */
  fires(now: number): boolean {
    if (this.done || this.part(now) < 1) return false
    this.done = true
    if (this.left(now) > 0) return false // the same emergency, pressed again
    this.raised = now
    return true
  }
  /** Ends the time to undo, so that the next press counts however soon it comes. */
  settle(): void { this.raised = undefined }
  up(): void { this.began = undefined }
  /** How long it can still be undone. */
  left(now: number): number { return this.raised === undefined ? 0 : Math.max(0, this.raised + UNDO_MS - now) }
  /** True if it was in time. */
  undo(now: number): boolean {
    const inTime = this.left(now) > 0
    if (inTime) this.raised = undefined
    return inTime
  }
}
