import type { VideoSteer } from '../wire/types'

/** How often a movement is repeated. The server ends unrepeated ones, in case the page has died. */
export const AGAIN_MS = 1000
/** How long one step of the mouse wheel zooms. */
export const WHEEL_MS = 350
/** Touches this close to the centre don't move the camera. */
const DEAD_ZONE = 0.08

export interface Move { pan: number; tilt: number; zoom: number }
const isStop = (m: Move): boolean => !m.pan && !m.tilt && !m.zoom

/** The movement for a press at x and y (0 to 1). It is faster the farther it is from the centre. */
export function towards(x: number, y: number): Move {
  const speed = (v: number) => {
    const offset = Math.min(1, Math.max(-1, v * 2 - 1))
    return Math.abs(offset) < DEAD_ZONE ? 0 : Math.round(offset * 100) / 100
  }
  // y grows downwards, but tilt upwards. `|| 0` turns -0 into 0.
  return { pan: speed(x), tilt: -speed(y) || 0, zoom: 0 }
}

/**
 * Sends commands to a camera one after the other, because a stop that overtakes its movement would have no
 * effect. Of the commands that arrive meanwhile, only the last counts.
 */
export class Steering {
  private wanted: Move = { pan: 0, tilt: 0, zoom: 0 }
  private next?: VideoSteer
  private busy = false
  private repeatTimer?: ReturnType<typeof setInterval>
  private wheelTimer?: ReturnType<typeof setTimeout>

  constructor(private post: (s: VideoSteer) => Promise<unknown>, private failed: (err: unknown) => void) {}

  get moving(): boolean { return !isStop(this.wanted) }

  /** Moves until release. */
  press(m: Move): void {
    if (m.pan === this.wanted.pan && m.tilt === this.wanted.tilt && m.zoom === this.wanted.zoom) return
    if (isStop(m)) { this.release(); return }
    this.wanted = m
    this.enqueue(m)
    this.repeatTimer ??= setInterval(() => this.enqueue(this.wanted), AGAIN_MS)
  }

  release(): void {
    const wasMoving = this.moving
    this.resetMovement()
    if (wasMoving) this.enqueue({})
  }
  private resetMovement(): void {
    clearInterval(this.repeatTimer)
    clearTimeout(this.wheelTimer)
    this.repeatTimer = this.wheelTimer = undefined
    this.wanted = { pan: 0, tilt: 0, zoom: 0 }
  }

  /** Zooms for one step of the mouse wheel. */
  turn(inwards: boolean): void {
    this.press({ pan: 0, tilt: 0, zoom: inwards ? 0.6 : -0.6 })
    clearTimeout(this.wheelTimer)
    this.wheelTimer = setTimeout(() => this.release(), WHEEL_MS)
  }

  preset(number: number, what: 'go' | 'set' | 'forget'): Promise<unknown> { this.release(); return this.post({ preset: number, do: what }) }

  /** Queues a command, replacing one that is still waiting. An empty command stops the camera. */
  private enqueue(s: VideoSteer): void { this.next = s; void this.pump() }
  private async pump(): Promise<void> {
    if (this.busy) return
    this.busy = true
    while (this.next) {
      const s = this.next
      this.next = undefined
      try { await this.post(s) } catch (err) {
        const wasMoving = this.moving
        this.next = undefined
        this.resetMovement()
        if (wasMoving) this.failed(err) // a failed stop isn't reported: the server stops by itself
      }
    }
    this.busy = false
  }
}
