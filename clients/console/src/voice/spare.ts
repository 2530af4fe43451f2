import type { MediaSession } from './session'

/** Older sessions may have gathered the addresses of a network that is gone. */
const MAX_AGE_MS = 3000

/** A session with its offer, which takes some time to create. */
export interface Offered { session: MediaSession; offer: Promise<string> }

/** Prepares the next session's offer while the page still looks for a node, so that speech is back sooner. */
export class Spare {
  private kept?: Offered & { made: number }

  constructor(private open: () => MediaSession, private now: () => number = () => performance.now()) {}

  /** Never throws, because the link has to come back even without speech. */
  prepare(): void {
    this.drop()
    try { this.kept = { ...this.make(), made: this.now() } } catch { /* take fails for the same reason */ }
  }

  /** Returns the prepared session, or a new one. */
  take(): Offered {
    const kept = this.kept
    this.kept = undefined
    if (kept && this.now() - kept.made < MAX_AGE_MS) return kept
    kept?.session.close()
    return this.make()
  }

  drop(): void {
    this.kept?.session.close()
    this.kept = undefined
  }

  private make(): Offered {
    const session = this.open()
    const offer = session.offer()
    offer.catch(() => undefined) // the caller of take sees the error
    return { session, offer }
  }
}
