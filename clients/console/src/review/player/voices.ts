import { reactive } from 'vue'
import { release } from '../../wire/http'
import type { TimelineItem } from '../../wire/types'
import type { Source } from '../source'
import { idOf } from '../source'

/** More voices at once can't be told apart. */
const MAX_VOICES = 4
/** A burst that began less than this ago is played from its first syllable. */
const FROM_START_MS = 300
/** The clock waits this long for a recording, or for one that has stalled. */
const PATIENCE_MS = 8000

interface Voice {
  item: TimelineItem
  audio: HTMLAudioElement
  started: boolean
  /** When its position last changed, by the page's clock. */
  moved: number
  position: number
}

/** Plays the bursts of a timeline. While one sounds, it is the player's clock, so nothing drifts from speech. */
export function createVoices(source: Source, make = () => new Audio()) {
  const voices = new Map<string, Voice>()
  const ended = new Set<string>()
  /** The bursts that sound, and those whose recording couldn't be played. */
  const [sounding, failed] = [reactive(new Set<string>()), reactive(new Set<string>())]

  function drop(id: string): void {
    const { audio } = voices.get(id) ?? {}
    voices.delete(id)
    sounding.delete(id)
    if (!audio) return
    audio.onended = audio.onerror = null
    audio.pause()
    release(audio.src)
    audio.removeAttribute('src')
  }
  function end(id: string, voice: Voice, isFailure: boolean): void {
    if (voices.get(id) !== voice) return
    drop(id)
    ended.add(id)
    if (isFailure) failed.add(id)
  }

  /** Begins to load a burst, so that it starts on time. */
  function prepare(item: TimelineItem): Voice | undefined {
    const id = idOf(item)
    if (voices.has(id) || ended.has(id)) return voices.get(id)
    const voice: Voice = { item, audio: make(), started: false, moved: 0, position: -1 }
    voices.set(id, voice)
    voice.audio.preload = 'auto'
    voice.audio.onended = () => end(id, voice, false)
    voice.audio.onerror = () => end(id, voice, true)
    const speaker = source.speaker?.()
    if (speaker) void voice.audio.setSinkId?.(speaker).catch(() => undefined)
    source.address(item.files![0]).then((address) => {
      if (voices.get(id) === voice) voice.audio.src = address; else release(address)
    }, () => end(id, voice, true))
    return voice
  }

  function start(id: string, voice: Voice, at: number): void {
    if (at - voice.item.at > FROM_START_MS) voice.audio.currentTime = (at - voice.item.at) / 1000
    voice.started = true
    sounding.add(id)
    failed.delete(id)
    voice.audio.play().catch(() => end(id, voice, true))
  }

  /** Lets the bursts of a moment sound. It returns the time that speech has reached, or nothing in a silence. */
  function play(due: TimelineItem[], at: number, rate: number, now: number): number | undefined {
    for (const item of due) {
      const voice = sounding.size < MAX_VOICES ? prepare(item) : undefined
      if (voice) voice.moved ||= now
      if (voice && !voice.started && voice.audio.src) start(idOf(item), voice, at)
    }
    let reached: number | undefined
    for (const [id, voice] of voices) {
      if (!voice.moved) continue // it is only prepared
      if (voice.audio.playbackRate !== rate) voice.audio.playbackRate = rate
      const { currentTime } = voice.audio
      if (currentTime !== voice.position) Object.assign(voice, { position: currentTime, moved: now })
      if (now - voice.moved > PATIENCE_MS) end(id, voice, true)
      else reached = Math.min(reached ?? Infinity, voice.started ? voice.item.at + currentTime * 1000 : at)
    }
    return reached
  }

  function stop(): void {
    for (const id of [...voices.keys()]) drop(id)
    ended.clear()
  }
  return { sounding, failed, prepare, play, stop }
}
