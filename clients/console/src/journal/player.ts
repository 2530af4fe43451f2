import { reactive } from 'vue'
import { useSettings } from '../ui/settings'
import type { Burst } from '../wire/types'
import { release, source } from '../wire/http'

/** The state of this page's only player. `part` is the progress, from 0 to 1. */
export const replay = reactive({ id: '', part: 0, playing: false, failed: false })
let el: HTMLAudioElement | undefined
let onEnded: (() => void) | undefined
/** Safari plays Opus in MP4, but not everywhere in Ogg. */
const formatQuery = (a: HTMLAudioElement): string => (a.canPlayType('audio/ogg; codecs=opus') ? '' : '?as=mp4')

function element(): HTMLAudioElement {
  if (el) return el
  el = new Audio()
  el.ontimeupdate = () => { if (el!.duration > 0) replay.part = el!.currentTime / el!.duration }
  el.onended = () => { replay.playing = false; replay.part = 0; onEnded?.() }
  el.onerror = () => { replay.playing = false; replay.failed = true }
  return el
}

/** Plays a burst from a position (0 to 1). A click on the playing burst stops it. */
export async function play(b: Burst, part = 0, then?: () => void): Promise<void> {
  const a = element()
  if (replay.id === b.id && replay.playing && part === 0) { stop(); return }
  onEnded = then
  Object.assign(replay, { id: b.id, part, playing: true, failed: false })
  let url: string
  try {
    url = await source(`/bursts/${b.id}/audio${formatQuery(a)}`)
  } catch {
    if (replay.id === b.id) { replay.playing = false; replay.failed = true }
    return
  }
  if (replay.id !== b.id) { release(url); return } // another burst was chosen meanwhile
  release(a.src)
  a.src = url
  const sink = useSettings().speaker
  if (sink) await a.setSinkId?.(sink).catch(() => undefined)
  if (part > 0) a.onloadedmetadata = () => { a.currentTime = part * (Number.isFinite(a.duration) ? a.duration : b.duration_ms / 1000) }
  else a.onloadedmetadata = null
  await a.play().catch(() => { replay.playing = false; replay.failed = true })
}

export function stop(): void {
  onEnded = undefined
  if (el) {
    el.pause()
    release(el.src)
    el.removeAttribute('src')
  }
  Object.assign(replay, { id: '', part: 0, playing: false })
}
