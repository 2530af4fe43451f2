<script setup lang="ts">
import { computed, onUnmounted } from 'vue'
import type { Num } from '../wire/types'
import Picture from './Picture.vue'
import { useVideo } from './store'
import { useWalls } from './walls'

/** The pictures of a unit's cameras, on the map. A click opens one on the wall. */
const props = defineProps<{ unit: Num }>()
const video = useVideo()
const walls = useWalls()
const sources = computed(() => [...video.sources.values()].filter((s) => s.unit === props.unit && s.online).slice(0, 2))
const stopRefreshingSources = video.follow()
onUnmounted(stopRefreshingSources)
</script>

<template>
  <button
    v-for="s in sources" :key="s.id" class="spot" :aria-label="$t('video.open_name', { name: s.name })" :title="$t('video.open')" @click="walls.open(s.id)"
  >
    <Picture :source="s.id" />
  </button>
</template>

<style scoped>
.spot { display: block; width: 100%; height: 10rem; padding: 0; margin-bottom: .3rem; overflow: hidden; }
@supports (aspect-ratio: 1) { .spot { height: auto; aspect-ratio: 16 / 9; } }
</style>
