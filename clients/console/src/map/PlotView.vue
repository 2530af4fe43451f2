<script setup lang="ts">
import { computed, ref } from 'vue'
import { useSize } from '../ui/element'
import Icon from '../ui/Icon.vue'
import { useFrame } from './frame'
import type { Place, Spot } from './geo'
import { clusters, distance, grid, place, round125, spot } from './geo'
import { names as layOutLabels } from './labels'
import { usePainter } from './painter'
import type { Age, Point } from './store'
import { ageOf, usePlot } from './store'

/** Draws locations to scale, north up, without a map service. Close marks merge into one that shows their count. */
const props = defineProps<{
  /** For a page that draws over the map: the units take no clicks, or aren't shown. */
  units?: 'passive' | 'hidden'
  /** The places to keep in sight, instead of all units. */
  around?: Place[]
}>()
const emit = defineEmits<{ select: [Point]; measure: [Place]; pick: [Place] }>()
const plot = usePlot() // `plot.minute` is the present time in ms, in steps of 10 s
const isBackdrop = computed(() => !!props.units)
const box = ref<HTMLElement>()
const canvas = ref<HTMLCanvasElement>()
/** The page's font size in pixels. */
const em = ref(16)
// The frame is the visible part of the ground. `spot` turns a Place on the ground into a Spot on the screen,
// and `place` does the reverse. `framing` gives the frame that shows some places.
const { frame, framing, move: moveTo, fit, resize, zoom, shift } = useFrame(() => props.around)
usePainter(canvas, frame, em)
const MARK_SPACING_EM = 2.3
const ZOOM_IN = 0.6

/** Weights by age group, not by second, so that a mark's name doesn't change with each report. */
const ageWeights: Record<Age, number> = { fresh: 0.9, old: 0.6, past: 0.3 }
/** A mark this many pixels beyond the edge is still drawn. */
const EDGE_PX = 40
/**
 * Each mark has its place on the screen (`at`) and its points (`of`), heaviest first. The first names the
 * mark.
 */
const marks = computed(() => {
  if (props.units === 'hidden') return []
  const selected = plot.selected
  const now = plot.minute
  const f = frame.value
  // The selected point weighs most, then alerts, then fresh locations.
  // The last term only breaks ties, in favour of the lower unit number.
  const weigh = (p: Point) => (p.id === selected ? 4 : 0) + (p.alert ? 2 : 0) + ageWeights[ageOf(now - p.time)] - p.unit / 1e11
  const inView = ({ x, y }: Spot) => x > -EDGE_PX && y > -EDGE_PX && x < f.width + EDGE_PX && y < f.height + EDGE_PX
  const weighted = plot.points.map((p) => ({ at: spot(f, p.at), weight: weigh(p), of: p }))
  return clusters(weighted, MARK_SPACING_EM * em.value).filter((c) => inView(c.at))
})
/** In a mark the selected point comes first, then alerts. So it is enough to look at the first two. */
const alerted = (c: { of: Point[] }) => !!(c.of[0].alert ?? c.of[1]?.alert)
const title = (c: { of: Point[] }) => (c.of.length > 1 ? `${c.of[0].name} +${c.of.length - 1}` : c.of[0].name)
const MAX_NAMES = 12
const tooltip = (c: { of: Point[] }) => c.of.slice(0, MAX_NAMES).map((p) => p.name).join('、') + (c.of.length > MAX_NAMES ? '…' : '')
/** Estimates a label's width in pixels: 1 em for a Chinese character, 0.58 em for a Latin one. */
const labelWidth = (s: string) => [...s].reduce((n, ch) => n + (ch.charCodeAt(0) > 255 ? 1 : 0.58), 0.3) * em.value
/** The box of each mark's label, or none where there is no room. */
const labels = computed(() =>
  layOutLabels(marks.value.map((c) => ({ at: c.at, w: labelWidth(title(c)) })), em.value * 0.95, em.value * 1.3))
const lines = computed(() => grid(frame.value, 7 * em.value))
/** The scale bar. `frame.scale` is in metres per pixel, and round125 rounds down to 1, 2 or 5 × 10ⁿ. */
const bar = computed(() => { const m = round125(frame.value.scale * 9 * em.value); return { w: m / frame.value.scale, text: distance(m) } })
/** Rings of equal distance around `plot.from`, the origin of measurements. */
const rings = computed(() => {
  if (!plot.from || isBackdrop.value) return []
  const step = round125((frame.value.scale * Math.min(frame.value.width, frame.value.height)) / 3)
  return [1, 2, 3].map((i) => ({ r: (i * step) / frame.value.scale, text: distance(i * step) }))
})
const originSpot = computed(() => !isBackdrop.value && plot.from && spot(frame.value, plot.from.at))
/** The SVG path of crosshairs with an open centre. */
function cross({ x, y }: Spot): string {
  const [far, stroke, gap] = [1.6 * em.value, 0.9 * em.value, 1.4 * em.value]
  return `M${x - far} ${y}h${stroke}m${gap} 0h${stroke}M${x} ${y - far}v${stroke}m0 ${gap}v${stroke}`
}

/** Shows the points of a mark: zooms in if that separates them, else selects them in turn. */
function open(c: { of: Point[] }): void {
  if (c.of.length > 1) {
    const near = framing(c.of.map((p) => p.at))
    if (near.scale < frame.value.scale * 0.8) { moveTo(near); return }
  }
  const points = [...c.of].sort((a, b) => a.id.localeCompare(b.id)) // a mark's own order changes with the selection
  const at = points.findIndex((p) => p.id === plot.selected)
  emit('select', at < 0 ? c.of[0] : points[(at + 1) % points.length])
}
const pointerSpot = (e: MouseEvent): Spot => { const b = box.value!.getBoundingClientRect(); return { x: e.clientX - b.left, y: e.clientY - b.top } }
let dragFrom: Spot | undefined
let pressSpot: Spot = { x: 0, y: 0 }
/** A press that moves farther than so many pixels drags the map. */
const DRAG_THRESHOLD = 5
function down(e: PointerEvent): void {
  if (e.button === 0 && !(e.target as Element).closest('button')) { dragFrom = pressSpot = pointerSpot(e); box.value!.setPointerCapture(e.pointerId) }
}
function drag(e: PointerEvent): void {
  if (!dragFrom) return
  const at = pointerSpot(e)
  shift(at.x - dragFrom.x, at.y - dragFrom.y)
  dragFrom = at
}
function up(e: PointerEvent): void {
  const at = pointerSpot(e)
  if (dragFrom && isBackdrop.value && Math.hypot(at.x - pressSpot.x, at.y - pressSpot.y) < DRAG_THRESHOLD) {
    moveTo(frame.value) // a frame that was moved stops following the units, as it must during drawing
    emit('pick', place(frame.value, at))
  }
  dragFrom = undefined
}
function onKeydown(e: KeyboardEvent): void {
  const step = 4 * em.value
  const actions: Record<string, () => void> = {
    '+': () => zoom(ZOOM_IN), '=': () => zoom(ZOOM_IN), '-': () => zoom(1 / ZOOM_IN), 0: fit,
    ArrowLeft: () => shift(step, 0), ArrowRight: () => shift(-step, 0),
    ArrowUp: () => shift(0, step), ArrowDown: () => shift(0, -step),
  }
  if (actions[e.key] && !e.altKey && !e.ctrlKey) { e.preventDefault(); actions[e.key]() }
}

useSize(box, ({ width, height }) => {
  em.value = parseFloat(getComputedStyle(document.documentElement).fontSize)
  resize(width, height)
})
defineExpose({ fit })
</script>

<template>
  <div
    ref="box" class="plot" tabindex="0" role="application" :aria-label="$t('plot.picture')" data-testid="plot" @pointerdown="down" @pointermove="drag"
    @pointerup="up" @pointercancel="dragFrom = undefined" @wheel.prevent="zoom($event.deltaY > 0 ? 1.25 : 0.8, pointerSpot($event))"
    @dblclick="emit('measure', place(frame, pointerSpot($event)))" @keydown="onKeydown"
  >
    <canvas ref="canvas"></canvas>
    <svg :width="frame.width" :height="frame.height" aria-hidden="true">
      <g class="grid">
        <template v-for="l in lines.lats" :key="`n${l}`">
          <path :d="`M0 ${spot(frame, { lat: l, lon: 0 }).y}H${frame.width}`" />
          <text x="4" :y="spot(frame, { lat: l, lon: 0 }).y - 4">{{ l.toFixed(lines.digits) }}°N</text>
        </template>
        <template v-for="l in lines.lons" :key="`e${l}`">
          <path :d="`M${spot(frame, { lat: 0, lon: l }).x} 0V${frame.height}`" />
          <text :x="spot(frame, { lat: 0, lon: l }).x + 4" :y="frame.height - 6">{{ l.toFixed(lines.digits) }}°E</text>
        </template>
      </g>
      <g v-if="originSpot" class="rings">
        <template v-for="r in rings" :key="r.r">
          <circle :cx="originSpot.x" :cy="originSpot.y" :r="r.r" />
          <text :x="originSpot.x" :y="originSpot.y - r.r - 4">{{ r.text }}</text>
        </template>
        <path class="cross" :d="cross(originSpot)" />
      </g>
      <template v-for="(b, i) in labels" :key="i">
        <text v-if="b" class="name" :class="{ alert: marks[i]!.of[0]!.alert, on: marks[i]!.of[0]!.id === plot.selected }" :x="b.x" :y="b.y + b.h * 0.78">
          {{ title(marks[i]!) }}
        </text>
      </template>
    </svg>
    <button
      v-for="c in marks" :key="c.of[0]!.id" class="mark" :inert="!!units"
      :class="[alerted(c) ? 'alert' : ageOf(plot.minute - c.of[0]!.time), { on: c.of[0]!.id === plot.selected }]"
      :style="{ left: `${c.at.x}px`, top: `${c.at.y}px` }" :title="tooltip(c)" :aria-label="(c.of.length > 1 ? `${c.of.length} ` : '') + tooltip(c)"
      :data-testid="`mark-${c.of[0]!.id}`" :data-count="c.of.length" @click="open(c)" @dblclick.stop
    >
      <template v-if="c.of.length > 1">{{ c.of.length }}</template><Icon v-else-if="c.of[0]!.alert" name="siren" />
    </button>
    <slot :frame="frame"></slot>
    <div class="north" aria-hidden="true"><svg viewBox="0 0 24 34"><path d="M12 1 20 32 12 25 4 32z" /></svg><b>{{ $t('plot.north') }}</b></div>
    <div class="bar" :style="{ width: `${bar.w}px` }">{{ bar.text }}</div>
    <div class="tools">
      <button :aria-label="$t('plot.nearer')" title="+" @click="zoom(ZOOM_IN)">＋</button>
      <button :aria-label="$t('plot.farther')" title="-" @click="zoom(1 / ZOOM_IN)">－</button>
      <button title="0" data-testid="plot-fit" @click="fit">{{ $t('plot.fit') }}</button>
    </div>
  </div>
</template>

<style scoped>
.plot {
  position: relative; overflow: hidden; background: var(--map); border: 1px solid var(--line); border-radius: .6rem; min-height: 0; touch-action: none;
  cursor: grab; user-select: none;
}
.plot:active { cursor: grabbing; }
canvas, svg { position: absolute; inset: 0; } canvas { width: 100%; height: 100%; } svg { pointer-events: none; }
.grid path { stroke: var(--map-grid); stroke-width: 1; } .grid text { fill: var(--dim); font-size: .78rem; }
.rings circle { fill: none; stroke: var(--accent); stroke-dasharray: 4 6; } .rings text { fill: var(--accent); font-size: .85rem; text-anchor: middle; }
.cross { stroke: var(--accent); stroke-width: 2.5; }
.name { fill: var(--text); font-size: 1rem; paint-order: stroke; stroke: var(--map); stroke-width: 4px; stroke-linejoin: round; }
.name.alert { fill: var(--bad); font-weight: 700; } .name.on { fill: var(--accent); font-weight: 700; }
.mark {
  position: absolute; transform: translate(-50%, -50%); width: 1.9rem; height: 1.9rem; min-height: 0; padding: 0; border-radius: 50%; display: grid;
  place-items: center; font-weight: 700; color: var(--talk-ink); border: 2px solid var(--map); background: var(--talk);
}
.mark.old { background: var(--map); border: .25rem solid var(--wait); color: var(--wait); }
.mark.past { background: var(--map); border: .2rem dotted var(--dim); color: var(--dim); }
.mark.alert { background: var(--bad); color: var(--bad-ink); border-color: var(--bad-ink); border-radius: .35rem; }
.mark.on { outline: 3px solid var(--accent); outline-offset: 2px; }
.north { position: absolute; right: .8rem; top: .7rem; display: grid; justify-items: center; color: var(--text); pointer-events: none; }
.north svg { position: static; width: 1.5rem; fill: var(--text); }
.bar {
  position: absolute; right: .9rem; bottom: 1.7rem; border: 2px solid var(--text); border-top: 0; text-align: center; font-size: .9rem; line-height: 1.3;
  pointer-events: none; text-shadow: 0 0 4px var(--map), 0 0 4px var(--map);
}
.tools { position: absolute; left: .6rem; top: .6rem; display: flex; gap: .3rem; }
</style>
