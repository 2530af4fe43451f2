/** What the browser says of a network, in bit/s: it rounds, and knows nothing of the way up. */
const guesses: Record<string, number> = { 'slow-2g': 20e3, '2g': 50e3, '3g': 300e3, '4g': 2e6 }
interface Network { effectiveType?: string; saveData?: boolean }

export const network = (): Network | undefined => (typeof navigator === 'undefined' ? undefined : (navigator as { connection?: Network }).connection)

const TELLING_MS = 2000
/** People move, and an iPhone doesn't report another network. */
const VALID_MS = 10 * 60000

/** Width measures what the link carries upwards, from what was sent last. */
export class Width {
  private measured?: number
  private at = 0
  constructor(private said: () => Network | undefined = network, private clock = () => Date.now()) {}
  /** So many octets took so long. A short upload mostly measures the way there and back, so it can only raise the width. */
  took(octets: number, ms: number): void {
    if (octets < 2000 || ms <= 0) return
    const now = (octets * 8000) / ms
    if (ms < TELLING_MS && now < this.bps) return
    this.measured = this.fresh === undefined ? now : this.fresh * 0.6 + now * 0.4
    this.at = this.clock()
  }
  /** The network is another one: what was measured is of the last. */
  forget(): void { this.measured = undefined }
  private get fresh(): number | undefined { return this.clock() - this.at < VALID_MS ? this.measured : undefined }
  get bps(): number {
    const n = this.said()
    return (this.fresh ?? guesses[n?.effectiveType ?? ''] ?? 1e6) / (n?.saveData ? 2 : 1)
  }
  /** Too thin for moving pictures, and worth fewer packets of speech. */
  get thin(): boolean { return this.bps < 200e3 }
}
export const width = new Width()

const WAIT_S = 15
const clamp = (v: number, least: number, most: number) => Math.round(Math.min(most, Math.max(least, v)))

/** How large a photo may be so that it goes within a quarter of a minute. */
export const budget = (bps: number): number => clamp((bps / 8) * WAIT_S, 30e3, 1.5e6)
/** How much is uploaded at a time: on a thin link a large piece would run into the time limit again and again. */
export const chunk = (bps: number): number => clamp((bps / 8) * 8, 8 * 1024, 256 * 1024)
