<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { attempt } from '../ui/fault'
import { clock, now, span } from '../ui/time'
import { post } from '../wire/http'
import type { ID } from '../wire/types'

/** Controls a device's recording. Devices don't report their position, so it is calculated. */
const props = defineProps<{ source: ID; from?: number; to?: number; begun: boolean }>()
const speeds = [0.5, 1, 2, 4, 8]
const speed = ref(1)
const held = ref(false)
const length = computed(() => (props.from && props.to ? props.to - props.from : 0))
const place = ref(0)
const since = ref(0)
watch(() => props.begun, (b) => { if (b && !since.value) since.value = now.value }, { immediate: true })
const at = computed(() => Math.min(length.value || Infinity, place.value + (since.value && !held.value ? (now.value - since.value) * speed.value : 0)))
const hand = ref<number>()
/** The time at which the visible picture was recorded. */
defineExpose({ time: computed(() => (length.value && since.value ? props.from! + at.value : undefined)) })

async function play(wish: { held?: boolean; speed?: number; at?: number }): Promise<void> {
  const next = { held: wish.held ?? held.value, speed: wish.speed ?? speed.value }
  const here = wish.at ?? at.value
  if (!await attempt(() => post(`/video/sources/${props.source}/play`, {
    speed: next.held ? 0 : next.speed, ...(wish.at === undefined ? {} : { at_ms: Math.round(wish.at) }),
  }))) return
  place.value = here
  since.value = now.value
  held.value = next.held
  speed.value = next.speed
}
async function jump(): Promise<void> {
  if (hand.value !== undefined) await play({ at: hand.value, held: false })
  hand.value = undefined
}
</script>

<template>
  <div class="replay" data-testid="replay" @dblclick.stop>
    <button
      class="small" :aria-label="$t(held ? 'video.replay.go' : 'video.replay.hold')" :title="$t(held ? 'video.replay.go' : 'video.replay.hold')"
      data-testid="replay-hold" @click="play({ held: !held })"
    >
      {{ held ? '▶' : '❚❚' }}
    </button>
    <template v-if="length">
      <input
        type="range" min="0" :max="length" step="1000" :value="hand ?? at" :aria-label="$t('video.replay.place')" data-testid="replay-place"
        @input="hand = Number(($event.target as HTMLInputElement).value)" @change="jump"
      />
      <span class="num">{{ clock(from! + (hand ?? at)) }} <small class="dim">/ {{ span(length) }}</small></span>
    </template>
    <button
      v-for="s in speeds" :key="s" class="small" :class="{ on: s === speed }" :aria-pressed="s === speed" :data-testid="`replay-${s}`"
      @click="play({ speed: s, held: false })"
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
