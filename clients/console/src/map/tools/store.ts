import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import { useAnnotations } from '../../annotations/store'
import { useCard } from '../../card/store'
import { dutyRoomOf } from '../../record/find'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import { useSites } from '../../sites/store'
import type { Annotation, Num } from '../../wire/types'
import type { Place } from '../geo'
import { way } from '../geo'
import type { Marker } from '../marker'
import { useMap } from '../store'

/** 'circle' and 'polygon' choose people (圈选), and 'inspect' shows the markers that were clicked. */
export type Tool = 'circle' | 'polygon' | 'nearest' | 'measure' | 'inspect' | Annotation['kind']

const MAX_POINTS = 500
/** The fewest and the most points that each tool takes. */
const takes: Record<Tool, [number, number]> = {
  inspect: [0, 0], nearest: [1, 1], point: [1, 1], circle: [2, 2], measure: [2, MAX_POINTS], line: [2, MAX_POINTS],
  arrow: [2, MAX_POINTS], polygon: [3, MAX_POINTS], area: [3, MAX_POINTS],
}

/** The tool in the dispatcher's hand, and what they have drawn with it. */
export const useTools = defineStore('map-tools', () => {
  const [map, card] = [useMap(), useCard()]
  const tool = ref<Tool>()
  /** For a circle, these are its centre and a point on its edge. */
  const points = shallowRef<Place[]>([])
  const drawing = ref(false)
  /** Counts the uses of tools, so that each gets a fresh panel. */
  const use = ref(0)
  /** The person for whom the nearest teams are sought. */
  const needy = ref<Num>()
  const edited = shallowRef<Annotation>()
  const inspected = shallowRef<Marker[]>([])
  const enough = computed(() => !!tool.value && points.value.length >= takes[tool.value][0])

  function begin(next: Tool | undefined, given: Place[] = []): void {
    tool.value = next
    points.value = given
    drawing.value = !!next && !enough.value
    needy.value = edited.value = undefined
    use.value++
    if (next) card.close()
  }
  const close = (): void => begin(undefined)
  const finish = (): void => { if (enough.value) drawing.value = false }
  function undo(): void { points.value = points.value.slice(0, -1); drawing.value = true }
  function pick(at: Place): void {
    // A click beside a saved drawing begins a new one. Otherwise the next save would overwrite it.
    if (edited.value && !drawing.value) begin(useAnnotations().writes ? tool.value : undefined)
    if (tool.value === 'point' && !drawing.value) points.value = [at]
    if (!tool.value || !drawing.value) return
    const last = points.value.at(-1)
    if (last && way(last, at).metres < 1) return // the second half of a double click
    points.value = [...points.value, at]
    if (points.value.length >= takes[tool.value][1]) finish()
  }
  function stroke(from: Place, to: Place, done: boolean): void {
    points.value = [from, to]
    if (done) finish()
  }

  function findNearest(at: Place, unit?: Num): void {
    begin('nearest', [at])
    needy.value = unit
    map.show([at], map.selected)
  }
  function edit(a: Annotation): void { begin(a.kind, a.points); edited.value = a }
  /** Opens the card of a person or a duty room, or an annotation's form. Anything else is listed with what can be done about it. */
  function open(markers: Marker[]): void {
    const [{ id, kind }, second] = markers
    const key = id.slice(1)
    map.selected = second ? '' : id
    const unit = kind === 'alert' ? useRecord().alerts.get(key)?.unit : kind === 'person' && Number(key)
    const dutyRoom = kind === 'site' && useSites().dutyRooms.find((r) => r.number === dutyRoomOf(Number(key)))
    const annotation = kind === 'annotation' && useAnnotations().all.get(key)
    if (!second && unit) card.open(unit)
    else if (!second && dutyRoom) card.open(dutyRoom.number)
    else if (!second && annotation) edit(annotation)
    else { begin('inspect'); inspected.value = markers }
  }
  useSession().whenOther(close)

  return {
    tool, points, drawing, use, needy, edited, inspected, enough,
    begin, close, finish, undo, pick, stroke, findNearest, edit, open,
  }
})
