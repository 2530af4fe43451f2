<script setup lang="ts">
import { computed } from 'vue'
import type { Frame } from '../map/geo'
import { spot } from '../map/geo'
import { stamp } from '../ui/time'
import type { TrackPoint } from '../wire/types'
import { gapsOf } from './gaps'

/** Draws a track of at least one point. No line crosses a gap, since nobody knows the way. */
const props = defineProps<{ frame: Frame; points: TrackPoint[] }>()
function xy(p: TrackPoint): string {
  const { x, y } = spot(props.frame, p)
  return `${x.toFixed(1)} ${y.toFixed(1)}`
}
const dots = (points: TrackPoint[]) => points.map((p) => `M${xy(p)}h0`).join('')
const line = computed(() => props.points.map((p, i) => `${p.gap || !i ? 'M' : 'L'}${xy(p)}`).join(''))
const first = computed(() => props.points[0])
const last = computed(() => props.points[props.points.length - 1])
</script>

<template>
  <svg class="over-map" aria-hidden="true" data-testid="track">
    <path :d="line" class="casing" />
    <path :d="line" />
    <path :d="dots(gapsOf(points).flat())" class="ends gap" />
    <path :d="dots([first, last])" class="ends" />
    <text v-bind="spot(frame, first)" dy="-1.3em">{{ $t('tracks.start', { at: stamp(first.at) }) }}</text>
    <text v-bind="spot(frame, last)" dy="2.2em">{{ $t('tracks.end', { at: stamp(last.at) }) }}</text>
  </svg>
</template>

<style scoped>
path { fill: none; stroke: var(--mark-violet); stroke-width: .22em; stroke-linecap: round; stroke-linejoin: round; }
.casing { stroke: var(--map-land); stroke-width: .45em; }
.ends { stroke-width: .8em; }
.gap { stroke: var(--mark-orange); }
text {
  fill: var(--mark-violet); stroke: var(--map-land); stroke-width: .25em; paint-order: stroke; text-anchor: middle;
}
</style>
