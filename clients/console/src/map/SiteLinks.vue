<script setup lang="ts">
import { computed } from 'vue'
import type { Frame } from './geo'
import { spot } from './geo'
import type { PlacedSite } from './marker'
import { isCutOff } from './marker'

/** Draws a line from each site to the one above it, or else to this site. A cut is red and broken. */
const props = defineProps<{ frame: Frame; sites: PlacedSite[] }>()
const lines = computed(() => {
  const byNumber = new Map(props.sites.map((s) => [s.site, s]))
  const here = props.sites.find((s) => s.state === 'here')
  return props.sites.flatMap((s) => {
    const other = s.site === here?.parent ? here : byNumber.get(s.parent ?? 0) ?? here
    if (!other || s === here) return []
    const [a, b] = [spot(props.frame, s), spot(props.frame, other)]
    return [{ site: s.site, path: `M${a.x} ${a.y}L${b.x} ${b.y}`, cut: isCutOff(s) }]
  })
})
</script>

<template>
  <svg class="over-map" aria-hidden="true">
    <path v-for="l in lines" :key="l.site" :d="l.path" :class="{ cut: l.cut }" />
  </svg>
</template>

<style scoped>
path { stroke: var(--mark-blue); stroke-width: .12em; } .cut { stroke: var(--mark-red); stroke-dasharray: .5em .5em; }
</style>
