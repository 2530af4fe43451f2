<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Frame } from '../map/geo'
import { inFrame, spot } from '../map/geo'
import type { FeedTarget } from '../wire/types'

/** Draws the feeds' targets as one path: an arrow for each that has a course, else a diamond. */
const props = defineProps<{ frame: Frame; targets: FeedTarget[] }>()
/** More names than this would hide the map. */
const MAX_NAMES = 60
const ARROW = [[0, -11], [7, 8], [0, 4], [-7, 8]]
const DIAMOND = [[0, -7], [7, 0], [0, 7], [-7, 0]]
const { t } = useI18n()

const shown = computed(() => props.targets.map((target) => ({ target, at: spot(props.frame, target) }))
  .filter(({ at }) => inFrame(props.frame, at)))
const signs = computed(() => shown.value.map(({ target: { course }, at }) => {
  const angle = (course ?? 0) * Math.PI / 180
  const [sin, cos] = [Math.sin(angle), Math.cos(angle)]
  const corners = (course === undefined ? DIAMOND : ARROW)
    .map(([x, y]) => `${(at.x + x * cos - y * sin).toFixed(1)} ${(at.y + x * sin + y * cos).toFixed(1)}`)
  return `M${corners.join('L')}z`
}).join(''))
const label = ({ name, height_m }: FeedTarget) =>
  (height_m === undefined ? name : t('tak.at_height', { name, m: Math.round(height_m) }))
</script>

<template>
  <svg class="over-map" aria-hidden="true" data-testid="feed-layer">
    <path :d="signs" />
    <template v-if="shown.length <= MAX_NAMES">
      <text v-for="{ target, at } in shown" :key="target.feed + target.uid" v-bind="at" dy="1.9em">
        {{ label(target) }}
      </text>
    </template>
  </svg>
</template>

<style scoped>
path, text { fill: var(--mark-blue); stroke: var(--map-land); stroke-width: .25em; paint-order: stroke; }
text { text-anchor: middle; font-size: .9em; }
</style>
