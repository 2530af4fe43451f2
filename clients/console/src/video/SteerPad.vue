<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt, explain } from '../ui/fault'
import { offerFocus } from '../ui/focus'
import { toast } from '../ui/toast'
import { get, post } from '../wire/http'
import type { ID, List, VideoPreset } from '../wire/types'
import { Steering, towards } from './steering'
import { useVideo } from './store'

/** Covers a picture and steers its camera: hold to move, release to stop. */
const props = defineProps<{ source: ID }>()
const record = useRecord()
const session = useSession()
const video = useVideo()
const { t } = useI18n()
const pad = ref<HTMLElement>()
const presets = ref<VideoPreset[]>()
/** Where the pad is pressed, in per cent of its width and height. */
const pointer = ref<{ x: number; y: number }>()
const MAX_PRESET = 255
const path = `/video/sources/${props.source}`
const steering = new Steering((s) => post(`${path}/steer`, s), (err) => toast(explain(err), 'warn'))
const otherSteerer = computed(() => {
  const by = video.sources.get(props.source)?.steered_by
  return by && by !== session.name ? record.personOf(by) : ''
})

function move(e: PointerEvent): void {
  const b = pad.value!.getBoundingClientRect()
  const [x, y] = [(e.clientX - b.left) / b.width, (e.clientY - b.top) / b.height]
  pointer.value = { x: Math.min(1, Math.max(0, x)) * 100, y: Math.min(1, Math.max(0, y)) * 100 }
  steering.press(towards(x, y))
}
function down(e: PointerEvent): void { if (e.button === 0) { pad.value!.setPointerCapture(e.pointerId); move(e) } }
function up(): void { pointer.value = undefined; steering.release() }
/** The speeds of pan, tilt and zoom for each key. */
const moveByKey: Record<string, [number, number, number]> = {
  ArrowLeft: [-0.5, 0, 0], ArrowRight: [0.5, 0, 0], ArrowUp: [0, 0.5, 0], ArrowDown: [0, -0.5, 0], '+': [0, 0, 0.6], '=': [0, 0, 0.6], '-': [0, 0, -0.6],
}
function onKeyDown(e: KeyboardEvent): void {
  const k = moveByKey[e.key]
  if (!k || e.altKey || e.ctrlKey) return
  e.preventDefault()
  steering.press({ pan: k[0], tilt: k[1], zoom: k[2] })
}
const zoom = (v: number): void => steering.press({ pan: 0, tilt: 0, zoom: v })

async function load(): Promise<void> { presets.value = (await get<List<VideoPreset>>(`${path}/presets`).catch(() => undefined))?.items ?? [] }
const recall = (n: number) => attempt(() => steering.preset(n, 'go'))
async function savePreset(): Promise<void> {
  const taken = new Set(presets.value?.map((p) => p.number))
  const n = Array.from({ length: MAX_PRESET }, (_, i) => i + 1).find((i) => !taken.has(i)) ?? MAX_PRESET
  // Ask first: the camera may have a preset with this number that isn't known here.
  if (await ask(t('video.keep_as', { n }), t('video.keep_preset')) && await attempt(() => steering.preset(n, 'set'))) {
    toast(t('video.preset_kept', { n }))
    await load()
  }
}
async function forget(n: number): Promise<void> {
  const danger = true
  const confirmed = await ask(t('video.forget_preset', { n }), t('ui.delete'), danger)
  if (confirmed && await attempt(() => steering.preset(n, 'forget'))) await load()
}
/** A distant camera reports its presets a moment after the request. */
let reloadTimer: ReturnType<typeof setTimeout> | undefined
onMounted(() => { offerFocus(pad.value); void load(); reloadTimer = setTimeout(() => void load(), 3000) })
onUnmounted(() => { clearTimeout(reloadTimer); steering.release() })
</script>

<template>
  <div
    ref="pad" class="pad" tabindex="0" role="application" :aria-label="$t('video.steer_how')" data-testid="steer-pad" @pointerdown="down"
    @pointermove="pointer && move($event)" @pointerup="up" @pointercancel="up" @lostpointercapture="up" @wheel.prevent="steering.turn($event.deltaY < 0)"
    @keydown="onKeyDown" @keyup="steering.release()" @blur="up" @dblclick.stop
  >
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true"><path v-if="pointer" :d="`M50 50L${pointer.x} ${pointer.y}`" /></svg>
    <i class="cross" aria-hidden="true"></i>
    <p class="how">{{ otherSteerer ? $t('video.steered', { who: otherSteerer }) : $t('video.steer_how') }}</p>
  </div>
  <div class="zoom" @dblclick.stop>
    <button
      :aria-label="$t('video.in')" :title="$t('video.in')" @pointerdown="zoom(0.6)" @pointerup="steering.release()"
      @pointerleave="steering.release()"
    >＋</button>
    <button
      :aria-label="$t('video.out')" :title="$t('video.out')" @pointerdown="zoom(-0.6)" @pointerup="steering.release()"
      @pointerleave="steering.release()"
    >－</button>
  </div>
  <div class="presets" @dblclick.stop>
    <span v-for="p in presets" :key="p.number">
      <button class="small" :data-testid="`preset-${p.number}`" @click="recall(p.number)">{{ p.name || $t('video.preset_n', { n: p.number }) }}</button>
      <button class="small plain" :aria-label="$t('video.forget_preset', { n: p.number })" @click="forget(p.number)">✕</button>
    </span>
    <button class="small" data-testid="preset-keep" @click="savePreset">{{ $t('video.keep_preset') }}</button>
  </div>
</template>

<style scoped>
.pad { position: absolute; inset: 0; cursor: crosshair; touch-action: none; outline-offset: -3px; box-shadow: inset 0 0 0 3px var(--accent); }
svg { position: absolute; inset: 0; width: 100%; height: 100%; }
path { stroke: var(--accent); stroke-width: 5; vector-effect: non-scaling-stroke; stroke-linecap: round; }
.cross {
  position: absolute; left: 50%; top: 50%; width: 1.4rem; height: 1.4rem; margin: -.7rem; border: 2px solid var(--text); border-radius: 50%;
  box-shadow: 0 0 3px var(--bg);
}
.how {
  position: absolute; top: 2.4rem; right: 4rem; left: .4rem; margin: 0; font-size: .9rem;
  text-shadow: 0 0 4px var(--bg), 0 0 2px var(--bg); pointer-events: none;
}
.zoom { position: absolute; right: .4rem; top: 50%; transform: translateY(-50%); display: grid; gap: .3rem; }
.zoom button { width: 2.6rem; height: 2.6rem; padding: 0; font-size: 1.3rem; opacity: .85; touch-action: none; }
.presets {
  position: absolute; right: 3.4rem; bottom: 2.1rem; left: .4rem; display: flex; flex-wrap: wrap; gap: .25rem;
  max-height: 35%; overflow: auto;
}
.presets span { display: inline-flex; } .presets .plain { padding: 0 .3rem; }
</style>
