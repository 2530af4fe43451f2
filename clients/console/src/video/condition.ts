import type { VideoSlot } from '../wire/types'

/** Everything known about one picture on the page. Times are in ms of one clock. */
export interface Seen {
  /** The server's report. Its step says what is sent: moving pictures, fewer of them, stills, or nothing. */
  slot?: VideoSlot
  /** Why the source has ended. */
  ended?: string
  /** What the server has found wrong with the source. */
  fault?: string
  /** Whether the link to the server is up, and whether the peer connection for video is. */
  link: boolean
  media: boolean
  /** When the last picture was painted, and the one before. 0: none yet. */
  last: number
  before: number
  /** When it was first requested. */
  asked: number
}
/**
 * live: it moves. still: single pictures at intervals, as intended. stopped: it should move but doesn't.
 * waiting: no picture yet. none: no picture will come.
 */
export type State = 'live' | 'still' | 'stopped' | 'waiting' | 'none'
/** since: the time of the last picture, or else of the request. every: ms between stills, or 0. */
export interface Condition { state: State; since: number; why: string; every: number }

/** Pictures at longer intervals than this look still to people. */
export const STOPPED_MS = 2000
/** A slow camera counts as stopped after three of its frame intervals, but at the latest after this time. */
const SLOWEST_MS = 6000
/** How late a still may be before it counts as missing. */
const LATE_MS = 5000

/** Why no pictures can arrive at all; empty if they can. */
function outageOf(s: Seen): string {
  if (!s.link) return 'link_lost'
  if (s.ended) return s.ended
  return s.media ? '' : 'media_down'
}

/** These reasons only say that no picture comes, which the source's fault explains better. */
const VAGUE = ['', 'not_yet', 'no_key_frame', 'offline', 'source_offline']
/** With B-frames a browser may show only a few pictures after each key frame. */
const STUTTER_MS = 10000

/** The state of a picture. It is live only if it moves, whatever the server says. Its `why` may be the source's fault. */
export function condition(s: Seen, now: number): Condition {
  const c = observed(s, now)
  if (!s.fault || !VAGUE.includes(c.why)) return c
  if (s.fault === 'b_frames') {
    const stutters = !outageOf(s) && s.last > 0 && now - s.last <= STUTTER_MS
    return { ...c, state: stutters ? 'still' : c.state, why: s.fault }
  }
  return c.state === 'live' ? c : { ...c, state: c.state === 'waiting' ? 'none' : c.state, why: s.fault }
}

function observed(s: Seen, now: number): Condition {
  const every = s.slot?.step === 'stills' ? s.slot.every_ms ?? 0 : 0
  const result = (state: State, why: string): Condition => ({ state, why, every, since: s.last || s.asked })
  const outage = outageOf(s)
  if (outage) return result(s.last ? 'stopped' : 'none', outage)
  const why = s.slot?.step === 'slower' ? 'slower' : s.slot?.why ?? ''
  if (s.slot?.step === 'nothing') {
    return why === 'way_too_thin' // too little bandwidth
      ? result(s.last ? 'stopped' : 'none', why)
      : result(s.last ? 'stopped' : 'waiting', why)
  }
  if (!s.last) return result('waiting', 'not_yet')
  if (every) return result(now - s.last <= every * 2 + LATE_MS ? 'still' : 'stopped', why)
  const frameInterval = s.before ? s.last - s.before : Infinity
  const stallTimeout = Math.min(Math.max(STOPPED_MS, 3 * frameInterval), SLOWEST_MS)
  return result(s.before && now - s.last <= stallTimeout ? 'live' : 'stopped', why)
}

/**
 * The remedies for a missing picture. A still can be requested by its slot. For another site's picture the
 * link between the sites is the bottleneck, so a still or a clip ('fetch-cut') comes by message instead.
 */
export function remedies(c: Condition, site?: number): ('still' | 'fetch-still' | 'fetch-cut')[] {
  const thin = c.why === 'way_too_thin' && c.state !== 'live'
  const isOwnSource = !site
  if (isOwnSource) return thin ? ['still'] : []
  return thin || c.state === 'stopped' || c.state === 'none' ? ['fetch-still', 'fetch-cut'] : []
}
