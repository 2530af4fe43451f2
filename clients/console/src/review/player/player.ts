import { computed, onScopeDispose, reactive, ref, watch } from 'vue'
import type { TimelineItem } from '../../wire/types'
import type { Filter, Source } from '../source'
import { listKinds } from '../source'
import { createScene, knownAt } from './scene'
import { createStream } from './stream'
import { createVoices } from './voices'

export type Player = ReturnType<typeof usePlayer>

export const SPEEDS = [1, 2, 5, 10, 30, 60]
/** Faster speech can't be understood, so the player slows down to this while somebody talks. */
const FASTEST_SPEECH = 2
const TICK_MS = 25
/** The list begins this long before a chosen moment, so that it has the burst that is under way. */
const LEAD_MS = 60e3
/** Skipping waits this long after each item, and lands this long before the next one, in the page's time. */
const [DWELL_MS, RUN_UP_MS] = [1500, 500]
/** A burst that this site knew within this time was heard live. */
const LIVE_MS = 3000
const ROWS = { ahead: 40, most: 600, behind: 100 }

/** Plays a timeline: one clock moves the list, the map, speech and pictures. It waits for whatever isn't loaded. */
export function usePlayer(source: Source, span: () => { from: number; to: number }, only: Filter['only']) {
  const at = ref(span().from)
  const playing = ref(false)
  const options = reactive({ speed: 1, skip: true, sound: true, knew: false })
  const filter = reactive<Filter>({ kinds: listKinds.filter((k) => k !== 'receipt'), only })
  const rows = createStream(async (from) =>
    (filter.kinds.length ? await source.read(from, filter) : { items: [], until: span().to }))
  const places = createStream((from) => source.read(from, { kinds: ['position', 'alert'] }))
  const [scene, voices] = [createScene(), createVoices(source)]

  /** How many rows have happened. */
  const passed = computed(() => {
    const next = rows.items.value.findIndex((x) => x.at > at.value)
    return next < 0 ? rows.items.value.length : next
  })
  const speaking = computed(() => voices.sounding.size > 0)
  /** The speed at which the clock runs now. */
  const rate = computed(() => (speaking.value ? Math.min(options.speed, FASTEST_SPEECH) : options.speed))
  const atEnd = computed(() => at.value >= span().to)
  const failure = computed(() => rows.failure.value ?? places.failure.value)

  function followScene(): void {
    const due = places.items.value.findIndex((x) => x.at > at.value)
    const taken = due < 0 ? places.items.value : places.items.value.slice(0, due)
    if (taken.length) places.items.value = places.items.value.slice(taken.length)
    scene.advance(at.value, taken)
  }
  function restartScene(): void {
    scene.clear()
    const moment = Math.floor(at.value)
    places.restart(moment, source.scene(moment))
  }
  const restartRows = () => rows.restart(Math.max(span().from, Math.floor(at.value) - LEAD_MS))

  function seek(to: number): void {
    const before = at.value
    at.value = Math.min(Math.max(to, span().from), span().to)
    voices.stop()
    if (at.value < rows.from.value || at.value > rows.until.value) restartRows()
    if (at.value < before || at.value > places.until.value) restartScene()
  }
  /** Reads everything anew, and stays at the moment. */
  function reload(): void {
    emptyUntil.value = 0
    seek(at.value)
    restartRows()
    restartScene()
  }
  /** Reads the list on, also far beyond the moment. */
  function moreRows(): void {
    const { value: list } = rows.items
    if (list.length > ROWS.most) rows.dropBefore(list[list.length - ROWS.most + ROWS.behind].at)
    if (at.value < rows.from.value) playing.value = false // the player would pass over speech that it no longer has
    if (rows.until.value < span().to) rows.more()
  }
  function readAhead(): void {
    if (rows.items.value.length - passed.value < ROWS.ahead) moreRows()
    const needed = Math.min(at.value + 5000 * options.speed, span().to)
    if (places.until.value < needed) places.more()
  }

  const audible = (x: TimelineItem) => options.sound && x.kind === 'speech' && !!x.files?.[0]?.ref
    && (!options.knew || knownAt(x, x.at + LIVE_MS))
  let [lastTick, lastItem] = [0, 0]

  /** Returns where the clock goes while nobody talks. It stops at the next burst. */
  function throughSilence(elapsed: number, now: number): number {
    const ahead = rows.items.value.slice(passed.value)
    const nextBurst = ahead.find(audible)
    if (nextBurst) voices.prepare(nextBurst)
    const next = Math.min(at.value + elapsed * options.speed, nextBurst?.at ?? Infinity)
    if (!options.skip || now - lastItem < DWELL_MS) return next
    const nextItem = ahead[0]?.at ?? (rows.until.value >= span().to ? Infinity : 0)
    const landing = Math.min(nextItem - RUN_UP_MS * options.speed, span().to)
    if (landing > Math.max(next, places.until.value)) seek(landing)
    return Math.max(next, landing)
  }
  function advance(elapsed: number, now: number): void {
    const due = rows.items.value.slice(0, passed.value).filter((x) => audible(x) && at.value < (x.until ?? 0))
    const spoken = voices.play(due, at.value, Math.min(options.speed, FASTEST_SPEECH), now)
    const before = passed.value
    const next = spoken ?? throughSilence(elapsed, now)
    at.value = Math.max(at.value, Math.min(next, rows.until.value, places.until.value, span().to))
    if (passed.value !== before || spoken !== undefined) lastItem = now
    if (atEnd.value && spoken === undefined) playing.value = false
  }
  function tick(): void {
    const now = performance.now()
    if (playing.value) advance(Math.min(now - lastTick, 1000), now) // a page that has slept doesn't jump
    lastTick = now
    followScene()
    readAhead()
  }

  /** Goes to the first row once it is read, since the hour before an incident is often empty. */
  function goToFirstRow(): void {
    const { from } = span()
    const stop = watch([rows.items, at, playing], () => {
      const untouched = at.value === from && !playing.value
      // An outage from before the timeline stands at its start.
      const first = rows.items.value.find((x) => x.kind !== 'link' || x.at > from)
      if (first || !untouched) stop()
      if (first && untouched) seek(first.at)
    })
  }
  /** The time before which the list is known to have no row. */
  const emptyUntil = ref(0)
  watch(rows.items, ([first]) => { if (first && rows.from.value <= span().from) emptyUntil.value = first.at })
  const hasEarlier = computed(() => rows.from.value > Math.max(span().from, emptyUntil.value))

  /** Plays from a moment, or goes on. */
  function play(from = atEnd.value ? span().from : at.value): void {
    seek(from)
    lastItem = performance.now()
    playing.value = true
  }
  watch([playing, () => options.sound, () => options.knew], () => voices.stop(), { flush: 'sync' })
  watch(failure, (err) => { if (err) playing.value = false })
  watch(filter, () => { voices.stop(); emptyUntil.value = 0; restartRows() })
  reload()
  readAhead()
  const timer = setInterval(tick, TICK_MS)
  onScopeDispose(() => { clearInterval(timer); voices.stop() })
  return {
    source, span, at, playing, options, filter, rows, places, passed, rate, failure, scene, voices,
    hasEarlier, seek, play, reload, moreRows, goToFirstRow,
  }
}
