import type { Stream, Talk } from '../wire/types'

/** The number of receive slots: the microphone's own m-line and seven more. */
export const SLOTS = 8

export type Side = 'left' | 'both' | 'right'
/** How a talk (a conversation, such as a group or a call) is heard. volume: 0 to 1. */
export interface Hearing { volume: number; side: Side }
export interface Output { volume: number; side: Side }

/** The volume of others while this person talks, if that setting is on. */
export const DUCKED = 0.25

/**
 * The output of each slot, by the talk that the server has put on it. An empty slot is muted, so that nothing
 * is heard of a burst whose talk isn't known yet.
 */
export function route(streams: (Stream | null)[], hearing: (talk: Talk) => Hearing | undefined, duck = false): Output[] {
  return Array.from({ length: SLOTS }, (_, i) => {
    const s = streams[i]
    if (!s) return { volume: 0, side: 'both' }
    const h = hearing(s.talk) ?? { volume: 1, side: 'both' }
    // An emergency never gets quieter than this, and isn't reduced while talking.
    if (s.emergency) return { volume: Math.max(h.volume, 0.6), side: h.side }
    return { volume: clamp(h.volume) * (duck ? DUCKED : 1), side: h.side }
  })
}

function clamp(v: number): number { return Math.min(1, Math.max(0, v)) }
