/** Long enough to rule out an accidental press in a pocket, short enough for an emergency. */
export const HOLD_MS = 1000
/** How long a mistake can be undone with one touch. */
export const UNDO_MS = 5000

/**
 * The timing of the emergency key, which fires after being held. The alert is sent at once, since the phone may
 * not last another five seconds. A user who pressed by mistake can undo it afterwards.
 */
export class Alarm {
  private began?: number
  private raised?: number
  /** Whether the current press has already fired. */
  private done = false

  down(now: number): void {
    if (this.began === undefined) [this.began, this.done] = [now, false]
  }
  /** The fraction of HOLD_MS for which the key has been held, 0 to 1. */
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
  /** The milliseconds left to undo the alert. */
  left(now: number): number { return this.raised === undefined ? 0 : Math.max(0, this.raised + UNDO_MS - now) }
  /** Undoes the alert. Returns false if it is too late. */
  undo(now: number): boolean {
    const inTime = this.left(now) > 0
    if (inTime) this.raised = undefined
    return inTime
  }
}
