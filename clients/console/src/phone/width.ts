/** Rough bit/s for each network type that browsers report. They say nothing about the uplink. */
const bpsByNetworkType: Record<string, number> = { 'slow-2g': 20e3, '2g': 50e3, '3g': 300e3, '4g': 2e6 }
interface Network { effectiveType?: string; saveData?: boolean }

export const network = (): Network | undefined => (typeof navigator === 'undefined' ? undefined : (navigator as { connection?: Network }).connection)

const RELIABLE_SAMPLE_MS = 2000
/** Measurements expire, because people move and an iPhone doesn't report a change of network. */
const VALID_MS = 10 * 60000

/** Estimates the uplink's bandwidth from recent uploads. */
export class Width {
  private measured?: number
  private at = 0
  constructor(private readNetwork: () => Network | undefined = network, private clock = () => Date.now()) {}
  /** Records an upload. A short one mostly measures the round trip, so it can only raise the estimate. */
  took(octets: number, ms: number): void {
    if (octets < 2000 || ms <= 0) return
    const sample = (octets * 8000) / ms // bit/s
    if (ms < RELIABLE_SAMPLE_MS && sample < this.bps) return
    this.measured = this.fresh === undefined ? sample : this.fresh * 0.6 + sample * 0.4
    this.at = this.clock()
  }
  /** Discards the measurement after a change of network. */
  forget(): void { this.measured = undefined }
  private get fresh(): number | undefined { return this.clock() - this.at < VALID_MS ? this.measured : undefined }
  get bps(): number {
    const n = this.readNetwork()
    return (this.fresh ?? bpsByNetworkType[n?.effectiveType ?? ''] ?? 1e6) / (n?.saveData ? 2 : 1)
  }
  /** Whether the link is too slow for video, and speech should use longer packets. */
  get thin(): boolean { return this.bps < 200e3 }
}
export const width = new Width()

const PHOTO_UPLOAD_S = 15
const clamp = (v: number, min: number, max: number) => Math.round(Math.min(max, Math.max(min, v)))

/** The largest size of a photo, in octets, that uploads within PHOTO_UPLOAD_S. */
export const budget = (bps: number): number => clamp((bps / 8) * PHOTO_UPLOAD_S, 30e3, 1.5e6)
/** The upload chunk in octets, about 8 seconds' worth. On a slow link a larger one would keep timing out. */
export const chunk = (bps: number): number => clamp((bps / 8) * 8, 8 * 1024, 256 * 1024)
