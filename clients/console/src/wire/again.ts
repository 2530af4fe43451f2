/** The longest wait, without its random part. */
const MAX_WAIT_MS = 15000

/** Exponential backoff. The random part keeps a site's consoles from retrying all at once. */
export const grown = (ms: number, failures: number, random = Math.random()): number =>
  Math.min(ms * 2 ** Math.max(0, failures), MAX_WAIT_MS) * (1 + random)

/** Repeats a failed connection after growing waits, and at once when the network is back. */
export class Again {
  private timer?: ReturnType<typeof setTimeout>
  /** The first new attempt doesn't count as a failure: the connection may just have been interrupted. */
  private failures = -1

  constructor(private start: () => void) {
    window.addEventListener('online', () => {
      if (this.timer === undefined) return
      this.done()
      this.start()
    })
  }

  /** Starts again after at least this time, unless done or stop is called before. */
  after(ms: number): void {
    this.stop()
    this.timer = setTimeout(() => { this.timer = undefined; this.failures++; this.start() }, grown(ms, this.failures))
  }

  /** The connection works, so the next waits are short again. */
  done(): void { this.stop(); this.failures = -1 }

  stop(): void { clearTimeout(this.timer); this.timer = undefined }
}
