import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSettings } from '../ui/settings'
import { useVoice } from '../voice/store'
import { now } from '../ui/time'
import type { Burst } from '../wire/types'
import { play, replay, stop } from './player'

/** How long the groups must be quiet before a late burst is played. */
export const QUIET_MS = 2500
/** Older bursts are left to the journal, because people would take them for news. */
export const MOST_AGE_MS = 6 * 3600e3

/**
 * Bursts that came from another site late, as recordings. Each plays once: emergencies first, then the
 * oldest.
 */
export class LateQueue {
  waiting: Burst[] = []
  private known = new Set<string>()

  /** Adds a burst whose recording has just arrived. */
  add(b: Burst, at: number): void {
    if (!b.late || !b.arrived || this.known.has(b.id) || at - b.start > MOST_AGE_MS) return
    this.known.add(b.id)
    this.waiting.push(b)
    this.waiting.sort((x, y) => Number(!!y.emergency) - Number(!!x.emergency) || x.start - y.start)
  }
  next(): Burst | undefined { return this.waiting.shift() }
  /** A burst interrupted by live speech is played again from its beginning. */
  back(b: Burst): void { this.waiting.unshift(b) }
  clear(): void { this.waiting = []; this.known.clear() }
}

/**
 * Plays late bursts while the groups heard here are quiet, if the user has switched that on. Live speech has
 * priority.
 */
export const useLate = defineStore('late', () => {
  const record = useRecord()
  const floor = useFloor()
  const settings = useSettings()
  const voice = useVoice()
  const queue = reactive(new LateQueue())
  const playing = ref<Burst>()
  let quietSince = Date.now()

  const heardHere = (b: Burst) => !!b.groups?.some((g) => floor.use(String(g)).listen) && b.talker !== useSession().unit
  const busy = computed(() => floor.view.state !== 'idle' || floor.openLine || [...floor.states.values()].some((s) => !!s.burst || !!s.talker))

  function onFinished(): void {
    playing.value = undefined
    // The next late burst may follow after 700 ms instead of the full QUIET_MS.
    quietSince = Math.max(quietSince, Date.now() - QUIET_MS + 700)
  }
  function playNext(): void {
    const b = queue.next()
    if (!b) return
    playing.value = b
    voice.tones.sound('message')
    void play(b, 0, onFinished)
  }
  function playIfQuiet(): void {
    if (playing.value && (replay.id !== playing.value.id || replay.failed)) onFinished() // another burst is played, or this one failed
    if (!settings.late) return
    const somethingSounds = busy.value || playing.value || replay.playing
    if (somethingSounds || Date.now() - quietSince < QUIET_MS) return
    playNext()
  }
  watch(busy, (on) => {
    quietSince = Date.now()
    if (!on || !playing.value) return
    queue.back(playing.value)
    playing.value = undefined
    stop()
  })
  watch(now, playIfQuiet) // once a second
  record.watch((ev) => { if (ev.type === 'burst' && ev.data && heardHere(ev.data)) queue.add(ev.data, now.value) })
  watch(() => useSession().phase, (p) => { if (p !== 'ready') { queue.clear(); playing.value = undefined; stop() } })

  const waiting = computed(() => queue.waiting)
  return { waiting, playing, now: playNext }
})
