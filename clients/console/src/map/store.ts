import { defineStore } from 'pinia'
import { computed, effectScope, onScopeDispose, reactive, ref, shallowRef, toRaw, watch } from 'vue'
import { movedTo } from '../alerts/moved'
import { firstPress } from '../alerts/presses'
import { senderName } from '../alerts/zone'
import { useOpenMatters } from '../matter/open'
import { titleOf } from '../matter/words'
import { marked } from '../plans/marked'
import { keepLoading } from '../record/jobs'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { gather } from '../ui/gather'
import { remembered, useSettings } from '../ui/settings'
import { useTheme } from '../ui/theme'
import { now } from '../ui/time'
import { go } from '../ui/view'
import type { Alert, Fix, Num } from '../wire/types'
import { createAtlas } from './atlas'
import type { Name } from './drawing'
import type { Frame, Place } from './geo'
import { majority, way } from './geo'
import { watchLocations } from './watch'

/** A unit's location (id "u<number>"), or an alert at the place where it was raised (id "a<ID>"). */
export interface Point { id: string; at: Place; time: number; unit: Num; name: string; fix?: Fix; alert?: Alert; way?: { metres: number; bearing: number } }
/** The point from which distances are measured: something on the map, or any location. */
export interface Origin { id?: string; at: Place; name: string }

const CHOICE_KEY = 'guantong.map'

/** The desk's maps, and the locations of units and open alerts with their distances from one point. */
export const useMap = defineStore('map', () => {
  const record = useRecord()
  const session = useSession()
  /** The ID of the highlighted point. */
  const selected = ref('')
  /** The origin that the user has set, if any. */
  const userOrigin = ref<Origin>()
  /** The area that the map should show next. */
  const region = shallowRef<Place[]>()
  /** Where the user left the map. */
  const lastView = shallowRef<Pick<Frame, 'centre' | 'zoom'>>()
  const atlas = createAtlas((layer) => `/files/${layer.hash}`)
  /** `hidden` has the IDs of the maps, layers and entries of the legend that are switched off. */
  const choice = reactive(remembered(CHOICE_KEY, { imagery: false, hidden: [] as string[] }))
  watch(choice, () => localStorage.setItem(CHOICE_KEY, JSON.stringify(choice)))
  /** The properties that every MapView of the desk gets. */
  const ground = computed(() => ({ atlas, ...choice, theme: useTheme().now, renderer: useSettings().renderer }))
  /** The current time, rounded down to 10 s. */
  const coarseNow = computed(() => Math.floor(now.value / 10e3) * 10e3)

  /** The location of an alert: where it was raised, or its unit's last one if it has none or the caller has `left`. */
  function placeOf(a: Alert): (Place & { fix?: Fix; left?: Place }) | undefined {
    const raised = typeof a.lat === 'number' && typeof a.lon === 'number' ? { lat: a.lat, lon: a.lon } : undefined
    const fix = record.fixes.get(a.unit)
    return fix && (!raised || movedTo(a, fix)) ? { lat: fix.lat, lon: fix.lon, fix, left: raised } : raised
  }
  const alerts = computed<Point[]>(() => [...record.alerts.values()].flatMap((a) => {
    const at = a.state !== 'cleared' && placeOf(a)
    if (!at) return []
    // An alert that the system has raised for a matter has the name and time of that matter's row.
    const matter = a.carries && useOpenMatters().list.find((x) => x.alerts.some(({ id }) => id === a.id))
    const name = marked(a, matter ? titleOf(matter) : senderName(a)) // adds an exercise's mark
    return [{ id: `a${a.id}`, at, time: matter ? matter.lead.since : firstPress(a), unit: a.unit, name, alert: a }]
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

  const loadLayers = () => atlas.loadLayers([...record.layers.values()])
  watch(() => [...record.layers.keys()].join(), loadLayers, { immediate: true })
  watch(coarseNow, () => { if (atlas.failed.size) void loadLayers() })

  let followers = 0
  let following = effectScope(true)
  const loadMaps = keepLoading(atlas.loadMaps, () => followers > 0)
  record.watch((ev) => { if (ev.type === 'base_map' && followers) loadMaps() })
  watch(() => Math.floor(now.value / 60e3), loadMaps) // no event tells that a node with a map's only copy is back
  /** Keeps the maps and the units' locations fresh while the calling component exists. */
  function follow(): void {
    if (!followers++) {
      loadMaps()
      following = effectScope(true)
      following.run(watchLocations)
      // `gather` runs `locate` at most once a second.
      following.run(() =>
        watch(gather(locate), (latest) => { units.value = latest }, { immediate: true, flush: 'sync' }))
    }
    onScopeDispose(() => { if (!--followers) { following.stop(); units.value = located = [] } })
  }

  /** What a map shows at first: the people and alerts, else the layers, else the newest base map. */
  function home(): Place[] {
    const people = majority([...alerts.value, ...units.value].map((p) => p.at))
    const edges = atlas.maps.value.filter((m) => m.source === 'file').slice(-1).map((m) => m.bounds)
    const baseMap = edges.flatMap(([west, south, east, north]) => [
      { lat: south, lon: west },
      { lat: north, lon: east },
    ])
    return [people, [...atlas.drawings.values()].flat()].find((places) => places.length) ?? baseMap
  }
  /** Moves the map to some places, and opens the working screen. */
  function show(places: Place[], id = ''): void {
    selected.value = id
    region.value = places
    go('dispatch')
  }
  async function landmarkOf({ lat, lon }: Place): Promise<Name | undefined> {
    if (!atlas.drawings.size) return undefined
    return await atlas.work<Name | undefined>({ do: 'nearest', to: { lat, lon } }).catch(() => undefined)
  }

  return {
    placeOf, selected, chosen: userOrigin, from: origin, points, alerts, units, coarseNow, atlas, choice, ground,
    region, lastView, follow, home, show, landmarkOf,
  }
})
