/** Long enough to rule out an accidental press in a pocket, short enough for an emergency. */
export const HOLD_MS = 1000
/** A press so soon after the last is the same call for help. */
export const SAME_MS = 5000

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
    if (this.raised !== undefined && now - this.raised < SAME_MS) return false
    this.raised = now
    return true
  }
  /** Lets the next press count, however soon it comes. */
  settle(): void { this.raised = undefined }
  up(): void { this.began = undefined }
}
