<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { attempt } from '../ui/fault'
import { clock, now, span } from '../ui/time'
import { post } from '../wire/http'
import type { ID } from '../wire/types'

/** Controls the replay of a device's recording. Devices don't report how far they are, so it is calculated. */
const props = defineProps<{ source: ID; from?: number; to?: number; begun: boolean }>()
const speeds = [0.5, 1, 2, 4, 8]
const speed = ref(1)
const paused = ref(false)
const length = computed(() => (props.from && props.to ? props.to - props.from : 0))
// Playback was baseOffset ms into the recording at baseTime, which is 0 until playback begins.
const baseOffset = ref(0)
const baseTime = ref(0)
watch(() => props.begun, (b) => { if (b && !baseTime.value) baseTime.value = now.value }, { immediate: true })
const offset = computed(() => Math.min(
  length.value || Infinity,
  baseOffset.value + (baseTime.value && !paused.value ? (now.value - baseTime.value) * speed.value : 0),
))
const draggedOffset = ref<number>()
/** The time at which the visible picture was recorded. */
defineExpose({ time: computed(() => (length.value && baseTime.value ? props.from! + offset.value : undefined)) })

/** Pauses, resumes, changes the speed, or seeks to `at` (ms from the start). Speed 0 pauses the device. */
async function play(change: { paused?: boolean; speed?: number; at?: number }): Promise<void> {
  const next = { paused: change.paused ?? paused.value, speed: change.speed ?? speed.value }
  const newOffset = change.at ?? offset.value
  if (!await attempt(() => post(`/video/sources/${props.source}/play`, {
    speed: next.paused ? 0 : next.speed, ...(change.at === undefined ? {} : { at_ms: Math.round(change.at) }),
  }))) return
  baseOffset.value = newOffset
  baseTime.value = now.value
  paused.value = next.paused
  speed.value = next.speed
}
async function seek(): Promise<void> {
  if (draggedOffset.value !== undefined) await play({ at: draggedOffset.value, paused: false })
  draggedOffset.value = undefined
}
</script>

<template>
  <div class="replay" data-testid="replay" @dblclick.stop>
    <button
      class="small" :aria-label="$t(paused ? 'video.replay.go' : 'video.replay.hold')" :title="$t(paused ? 'video.replay.go' : 'video.replay.hold')"
      data-testid="replay-hold" @click="play({ paused: !paused })"
    >
      {{ paused ? '▶' : '❚❚' }}
    </button>
    <template v-if="length">
      <input
        type="range" min="0" :max="length" step="1000" :value="draggedOffset ?? offset" :aria-label="$t('video.replay.place')" data-testid="replay-place"
        @input="draggedOffset = Number(($event.target as HTMLInputElement).value)" @change="seek"
      />
      <span class="num">{{ clock(from! + (draggedOffset ?? offset)) }} <small class="dim">/ {{ span(length) }}</small></span>
    </template>
    <button
      v-for="s in speeds" :key="s" class="small" :class="{ on: s === speed }" :aria-pressed="s === speed" :data-testid="`replay-${s}`"
      @click="play({ speed: s, paused: false })"
    >
      {{ s === 0.5 ? '½' : s }}×</button>
  </div>
</template>

<style scoped>
.replay {
  position: absolute; left: 0; right: 0; bottom: 0; display: flex; align-items: center; gap: .2rem;
  padding: .2rem .3rem; background: var(--veil);
}
.replay button { padding: .05rem .4rem; } .replay button.on { background: var(--on); } input { flex: 1; min-width: 3rem; }
.num { white-space: nowrap; font-size: .92rem; }
</style>
