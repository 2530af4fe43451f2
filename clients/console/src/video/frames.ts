import type { Counted } from './stats'

const POLL_MS = 250

interface Watcher {
  painted: () => void
  /** Whether a frame of the element's current stream has been reported. */
  fresh: () => boolean
  counted: () => Promise<Counted | undefined>
}

/** Reports the new frames of a video. Returns a function that stops it. */
export function watchFrames(video: HTMLVideoElement, w: Watcher): () => void {
  if (!video.requestVideoFrameCallback) return pollFrames(video, w)
  const next = (): number => video.requestVideoFrameCallback(() => { w.painted(); request = next() })
  let request = next()
  return () => video.cancelVideoFrameCallback?.(request)
}

/** Polls the receiver's frame count, since Firefox before 132 and Safari before 15.4 have no frame callback. */
function pollFrames(video: HTMLVideoElement, w: Watcher): () => void {
  let previousFrames: number | undefined
  async function poll(): Promise<void> {
    const frames = (await w.counted())?.frames
    const hasPicture = video.readyState >= video.HAVE_CURRENT_DATA && video.videoWidth > 0
    const countGrew = previousFrames !== undefined && (frames ?? 0) > previousFrames
    if (hasPicture && (!w.fresh() || countGrew)) w.painted()
    previousFrames = frames
  }
  const timer = setInterval(() => void poll().catch(() => undefined), POLL_MS)
  return () => clearInterval(timer)
}
