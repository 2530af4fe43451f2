/** How often the microphone's level is checked while the talk key is down. */
const POLL_MS = 250
/** A working microphone exceeds this level even in a quiet room (-66 dBFS). */
const QUIET = 0.0005
/** How long silence is normal: after the key was pressed, and between sentences. */
export const FIRST_MS = 2500
export const PAUSE_MS = 5000

/** The microphone's state: muted according to the browser, and its level since the last check. */
export interface Heard { muted: boolean; level?: number }

/** Decides whether a microphone is dead or its user just isn't speaking. */
export class Silence {
  private silentSince: number
  private spoken = false
  constructor(now: number) { this.silentSince = now }
  /** Whether to warn. Without a level only the browser's mute counts. */
  look({ muted, level }: Heard, now: number): boolean {
    if (muted) return true
    const audible = level !== undefined && level > QUIET
    if (audible) this.spoken = true
    if (audible || level === undefined) this.silentSince = now
    return now - this.silentSince >= (this.spoken ? PAUSE_MS : FIRST_MS)
  }
}

/** Watches the microphone until stopped, and reports when the warning starts and ends. */
export function watchSilence(sample: () => Promise<Heard>, report: (silent: boolean) => void): () => void {
  const silence = new Silence(performance.now())
  let stopped = false
  const poll = async () => {
    const heard = await sample()
    if (!stopped) report(silence.look(heard, performance.now()))
  }
  const timer = setInterval(() => void poll(), POLL_MS)
  return () => { stopped = true; clearInterval(timer); report(false) }
}
