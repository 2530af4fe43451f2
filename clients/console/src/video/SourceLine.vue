<script setup lang="ts">
import { computed } from 'vue'
import type { VideoSource } from '../wire/types'
import { markOf } from './fault'
import { useVideo } from './store'
import { useWalls } from './walls'

const props = defineProps<{ source: VideoSource }>()
defineEmits<{ pick: [] }>()
const walls = useWalls()
const video = useVideo()
const shown = computed(() => walls.wall.cells.slice(0, walls.wall.size).some((c) => c.source === props.source.id))
const fault = computed(() => markOf(props.source))
const drag = (e: DragEvent): void => { e.dataTransfer?.setData('text/x-source', props.source.id) }
</script>

<template>
  <li>
    <button
      class="plain source" :class="{ off: !source.online, faulty: fault, on: shown }" draggable="true"
      :data-testid="`source-${source.id}`" :data-online="source.online"
      @dragstart="drag" @click="$emit('pick')"
    >
      <i aria-hidden="true">{{ fault ? '▲' : source.online ? '●' : '○' }}</i>
      <span class="ellipsis">{{ video.nameOf(source.id) }}</span>
      <small v-if="fault">{{ fault }}</small>
      <small v-else-if="!source.online">{{ $t('video.offline') }}</small>
      <small v-else-if="shown">{{ $t('video.on_wall') }}</small>
    </button>
  </li>
</template>

<style scoped>
.source { display: flex; gap: .4rem; width: 100%; text-align: left; padding: .15rem .3rem; min-height: 1.9rem; align-items: baseline; }
.source span { flex: 1; } i { font-style: normal; font-size: .7em; color: var(--talk); } .off, .off i { color: var(--dim); }
small { color: var(--dim); white-space: nowrap; }
.faulty i, .faulty small { color: var(--bad); }
</style>
