<script setup lang="ts">
import type { Frame, Place } from '../map/geo'
import { distance, metresPerPixel, spot } from '../map/geo'
import type { Shapes } from './shapes'

/** Draws an area over the map. corners marks the points that were clicked. */
const props = defineProps<{ frame: Frame; shapes: Shapes; corners?: boolean }>()
const at = (p: Place) => { const { x, y } = spot(props.frame, p); return { cx: x, cy: y } }
const points = (g: Place[]) => g.map(at).map((p) => `${p.cx},${p.cy}`).join(' ')
</script>

<template>
  <svg class="over-map" aria-hidden="true" data-testid="area-shapes">
    <polygon v-for="(g, i) in shapes.polygons" :key="`g${i}`" class="area" :points="points(g)" />
    <g v-for="(c, i) in shapes.circles" :key="`c${i}`">
      <circle class="area" v-bind="at(c.centre)" :r="Math.max(4, c.metres / metresPerPixel(frame))" />
      <text v-if="corners && c.metres" :x="at(c.centre).cx" :y="at(c.centre).cy - c.metres / metresPerPixel(frame) - 5">
        {{ distance(c.metres) }}
      </text>
    </g>
    <template v-if="corners"><circle v-for="(p, i) in shapes.polygons.flat()" :key="i" v-bind="at(p)" r="4" /></template>
  </svg>
</template>

<style scoped>
svg { fill: var(--tint, var(--bad)); } text { fill: var(--text); text-anchor: middle; font-weight: 600; }
.area { fill-opacity: .1; fill-rule: evenodd; stroke: var(--tint, var(--bad)); stroke-width: .14em; }
</style>
