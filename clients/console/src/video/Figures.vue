<script setup lang="ts">
import { onMounted, onUnmounted, ref } from 'vue'
import type { Counted, Measured } from './stats'
import { measure, rung } from './stats'
import type { VideoSlot } from '../wire/types'
import { useVideo } from './store'

/**
 * Measures a slot's stream every two seconds. shown: the server's report about the slot, from which `rung`
 * derives the quality step (full size, smaller, slower, stills or nothing).
 */
const props = defineProps<{ slotNumber: number; shown?: VideoSlot }>()
const video = useVideo()
const stats = ref<Measured>()
let before: Counted | undefined
let timer: ReturnType<typeof setInterval> | undefined
async function sample(): Promise<void> {
  const next = await video.counted(props.slotNumber).catch(() => undefined)
  stats.value = measure(before, next)
  before = next
}
const rate = (bps: number) => (bps >= 1e6 ? `${(bps / 1e6).toFixed(1)} Mbit/s` : `${Math.round(bps / 1e3)} kbit/s`)
onMounted(() => { void sample(); timer = setInterval(() => void sample(), 2000) })
onUnmounted(() => clearInterval(timer))
</script>

<template>
  <small class="figures" data-testid="figures">
    <template v-if="shown">{{ $t(`video.ladder.${rung(shown)}`, { n: Math.round((shown.every_ms ?? 0) / 1000) }) }} · </template>{{ stats
      ? $t('video.numbers', { delay: Math.round(stats.delay), loss: stats.loss.toFixed(1), rate: rate(stats.rate) })
      : $t('video.no_numbers') }}<template
      v-if="stats?.width"
    > · {{ $t('video.size', { w: stats.width, h: stats.height, fps: Math.round(stats.fps) }) }}</template>
  </small>
</template>

<style scoped>.figures { padding: .1rem .5rem; font-size: .7em; font-variant-numeric: tabular-nums; }</style>
