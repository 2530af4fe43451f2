<script setup lang="ts">
import { computed } from 'vue'
import AreaShapes from '../../warnings/AreaShapes.vue'
import type { Frame } from '../geo'
import { spot } from '../geo'
import { useMap } from '../store'
import { shapeOf } from './area'
import { useTools } from './store'

/** What the dispatcher is drawing, and the origin of distances if they have set one. */
const props = defineProps<{ frame: Frame; em: number }>()
const [tools, map] = [useTools(), useMap()]
const spots = computed(() => tools.points.map((p) => spot(props.frame, p)))
const origin = computed(() => map.chosen && map.from && spot(props.frame, map.from.at))
</script>

<template>
  <AreaShapes
    v-if="tools.tool === 'circle' || tools.tool === 'polygon' || tools.tool === 'area'" class="tint-blue" :frame="frame"
    :shapes="shapeOf(tools.tool === 'circle' ? 'circle' : 'polygon', tools.points)" corners
  />
  <svg v-else class="over-map sketch" aria-hidden="true">
    <polyline :points="spots.map((s) => `${s.x},${s.y}`).join(' ')" />
    <circle v-for="(s, i) in spots" :key="i" :cx="s.x" :cy="s.y" :r="spots.length > 1 ? em / 4 : 1.5 * em" />
    <path v-if="origin" :d="`M${origin.x - em} ${origin.y}h${2 * em}m${-em} ${-em}v${2 * em}`" />
  </svg>
</template>

<style scoped>
.sketch { fill: none; stroke: var(--accent); stroke-width: 2.5; }
polyline { stroke-dasharray: 6 4; }
</style>
