import { defineStore } from 'pinia'
import { computed, effectScope, reactive, ref, shallowRef, toRaw, watch } from 'vue'
import { marked } from '../plans/marked'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { gather } from '../ui/gather'
import { now } from '../ui/time'
import { send } from '../wire/http'
import type { Alert, Fix, ID, Num } from '../wire/types'
import type { Place } from './geo'
import { way } from './geo'
import { hand as layerWorker } from './hand'

/** A unit's location (id "u<number>"), or an alert at the place where it was raised (id "a<ID>"). */
export interface Point { id: string; at: Place; time: number; unit: Num; name: string; fix?: Fix; alert?: Alert; way?: { metres: number; bearing: number } }
/** The point from which distances are measured: something on the map, or any location. */
export interface Origin { id?: string; at: Place; name: string }

/** Up to this age a location counts as current. */
export const FRESH_MS = 10 * 60e3
export const OLD_MS = 60 * 60e3
export type Age = 'fresh' | 'old' | 'past'
export const ageOf = (ms: number): Age => {
  if (ms < FRESH_MS) return 'fresh'
  return ms < OLD_MS ? 'old' : 'past'
}

/** The locations of units and open alerts, with distances from one point. */
export const usePlot = defineStore('plot', () => {
  const record = useRecord()
  const session = useSession()
  /** The ID of the highlighted point. */
  const selected = ref('')
  /** The origin that the user has set, if any. */
  const userOrigin = ref<Origin>()
  /** The layers that the worker has read, with their corners. */
  const drawings = reactive(new Map<ID, Place[]>())
  /** The area that the map should show next. */
  const region = ref<Place[]>()
  /** Runs a job in the worker that reads and paints the layers. */
  const work = layerWorker()
  /** The layers that couldn't be loaded. */
  const failed = reactive(new Set<ID>())
  /** The current time, rounded down to 10 s. */
  const coarseNow = computed(() => Math.floor(now.value / 10e3) * 10e3)

  /** The location of an alert: where it was raised, else the last location of its unit. */
  function placeOf(a: Alert): (Place & { fix?: Fix }) | undefined {
    if (typeof a.lat === 'number' && typeof a.lon === 'number') return { lat: a.lat, lon: a.lon }
    const fix = record.fixes.get(a.unit)
    return fix && { lat: fix.lat, lon: fix.lon, fix }
  }
  const alerts = computed<Point[]>(() => [...record.alerts.values()].flatMap((a) => {
    const at = a.state !== 'cleared' && placeOf(a)
    const name = marked(a, record.nameOf(a.unit)) // adds an exercise's mark
    return at ? [{ id: `a${a.id}`, at, time: a.raised, unit: a.unit, name, alert: a }] : []
  }))
  /** The units' locations. Updated only while a page shows them. */
  const units = shallowRef<Point[]>([])
  /** The last result of `locate`. */
  let located: Point[] = []
  /** A unit that hasn't moved keeps its point object, so that nothing is redrawn. */
  function locate(): Point[] {
    const nameOf = record.naming()
    const before = new Map(located.map((p) => [p.unit, p]))
    // Reading `size` makes Vue track the map as a whole. toRaw avoids tracking thousands of single entries.
    const fixes = record.fixes.size ? [...toRaw(record.fixes).values()] : []
    located = fixes.map((f) => {
      const [old, name] = [before.get(f.unit), nameOf(f.unit)]
      return old?.fix === f && old.name === name ? old : { id: `u${f.unit}`, at: { lat: f.lat, lon: f.lon }, time: f.at, unit: f.unit, name, fix: f }
    })
    return located
  }

  /** The origin: the user's point at its current location, else the latest alert, else this desk. */
  const origin = computed<Origin | undefined>(() => {
    const all = [...alerts.value, ...units.value]
    const c = userOrigin.value
    const onMap = c?.id ? all.find((p) => p.id === c.id) : undefined
    if (onMap) return { id: onMap.id, at: onMap.at, name: onMap.name }
    if (c) return c
    const first = [...alerts.value].sort((a, b) => b.time - a.time)[0] ?? units.value.find((u) => u.unit === session.unit)
    return first && { id: first.id, at: first.at, name: first.name }
  })
  /** Caches the distances while the origin stays the same. */
  let measured = { from: { lat: NaN, lon: NaN }, points: new WeakMap<Point, Point>() }
  function measure(p: Point, from: Place): Point {
    if (from.lat !== measured.from.lat || from.lon !== measured.from.lon) measured = { from, points: new WeakMap() }
    let m = measured.points.get(p)
    if (!m) {
      m = { ...p, way: way(from, p.at) }
      measured.points.set(p, m)
    }
    return m
  }
  /** Alerts first, then the nearest, then the newest. `way` is the distance and bearing from the origin. */
  const points = computed<Point[]>(() => {
    const o = origin.value
    const all = [...alerts.value, ...units.value].map((p) => (o ? measure(p, o.at) : p))
    return all.sort((a, b) => Number(!!b.alert) - Number(!!a.alert) || (a.way?.metres ?? 0) - (b.way?.metres ?? 0) || b.time - a.time)
  })

  /** Loads missing layers. A layer never changes; a new version has a new ID. */
  async function loadLayers(): Promise<void> {
    for (const id of drawings.keys()) if (!record.layers.has(id)) { drawings.delete(id); void work({ do: 'drop', id }) }
    for (const l of record.layers.values()) {
      if (drawings.has(l.id)) continue
      try {
        const data = await (await send('GET', `/files/${l.hash}`, undefined, {}, 60000)).arrayBuffer()
        drawings.set(l.id, await work<Place[]>({ do: 'read', id: l.id, data }, [data]))
        failed.delete(l.id)
      } catch { failed.add(l.id) }
    }
  }
  /** Keeps layers and units fresh until the returned function is called. Other pages don't need them. */
  function follow(): () => void {
    const scope = effectScope(true)
    scope.run(() => {
      watch(() => [...record.layers.keys()].join(), () => void loadLayers(), { immediate: true })
      // `gather` runs `locate` at most once a second.
      watch(gather(locate), (latest) => { units.value = latest }, { immediate: true, flush: 'sync' })
    })
    return () => { scope.stop(); units.value = located = [] }
  }

  return {
    placeOf, selected, chosen: userOrigin, from: origin, points, minute: coarseNow, drawings, region, failed,
    follow, work,
  }
})
