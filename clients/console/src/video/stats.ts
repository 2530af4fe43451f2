import type { VideoSlot } from '../wire/types'

/** A browser's counters for one stream. delay: the total ms that the `emitted` frames spent in the jitter buffer. */
export interface Counted {
  /** When they were read, in ms. */
  at: number
  octets: number; packets: number; lost: number; frames: number
  delay: number; emitted: number; roundTrip: number; width: number; height: number
}
/** The quality of a stream: delay from the server to the screen in ms, loss in per cent, rate in bit/s. */
export interface Measured { delay: number; loss: number; rate: number; fps: number; width: number; height: number }

interface Inbound {
  type: string; kind?: string; timestamp: number; bytesReceived?: number; packetsReceived?: number; packetsLost?: number; framesDecoded?: number;
  jitterBufferDelay?: number; jitterBufferEmittedCount?: number; frameWidth?: number; frameHeight?: number
}
interface Pair { type: string; nominated?: boolean; currentRoundTripTime?: number }

/** Reads a browser's statistics of one receiver (W3C webrtc-stats). */
export function count(report: Iterable<unknown>): Counted | undefined {
  let inbound: Inbound | undefined
  let roundTrip = 0
  for (const r of report as Iterable<Inbound & Pair>) {
    if (r.type === 'inbound-rtp' && r.kind === 'video') inbound = r
    if (r.type === 'candidate-pair' && r.nominated && r.currentRoundTripTime) roundTrip = r.currentRoundTripTime * 1000
  }
  return inbound && {
    at: inbound.timestamp, octets: inbound.bytesReceived ?? 0, packets: inbound.packetsReceived ?? 0, lost: inbound.packetsLost ?? 0,
    frames: inbound.framesDecoded ?? 0,
    delay: (inbound.jitterBufferDelay ?? 0) * 1000, emitted: inbound.jitterBufferEmittedCount ?? 0, roundTrip, width: inbound.frameWidth ?? 0,
    height: inbound.frameHeight ?? 0,
  }
}

/** The difference between two counts; undefined if they can't be compared. */
export function measure(a: Counted | undefined, b: Counted | undefined): Measured | undefined {
  if (!a || !b || b.at <= a.at || b.octets < a.octets) return undefined
  const s = (b.at - a.at) / 1000
  const [received, lost, emitted] = [b.packets - a.packets, Math.max(0, b.lost - a.lost), b.emitted - a.emitted]
  return {
    delay: b.roundTrip / 2 + (emitted > 0 ? (b.delay - a.delay) / emitted : 0), loss: received + lost ? (100 * lost) / (received + lost) : 0,
    rate: (8 * (b.octets - a.octets)) / s, fps: (b.frames - a.frames) / s, width: b.width, height: b.height,
  }
}

/** A slot's quality step: full size, smaller pictures, fewer pictures, stills, or nothing. */
export function rung(s: VideoSlot): 'full' | 'smaller' | 'slower' | 'stills' | 'nothing' {
  if (s.step === 'slower' || s.step === 'stills' || s.step === 'nothing') return s.step
  // way_too_thin: the bandwidth is too low for the requested size.
  return s.why === 'way_too_thin' ? 'smaller' : 'full'
}
