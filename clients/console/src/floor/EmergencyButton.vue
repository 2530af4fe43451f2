<script setup lang="ts">
import { computed, onBeforeUnmount, ref } from 'vue'
import { useAlerts } from '../alerts/store'
import { useRecord } from '../record/store'
import { useWindow } from '../ui/element'
import { attempt } from '../ui/fault'
import { lifts } from './keys'
import { useFloor } from './store'

/** Long enough that leaning on the desk doesn't trigger it, short enough for an emergency. */
const HOLD_MS = 1500
const floor = useFloor()
const alerts = useAlerts()
const record = useRecord()
const progress = ref(0)
let pressedAt = 0 // 0 while the button is up
let frame = 0
let sent = false
/** The server has accepted the alert of this press. */
const accepted = ref(false)
const hintKey = computed(() => {
  if (alerts.raising) return 'sending'
  if (progress.value >= 1 && accepted.value) return 'sent'
  return progress.value > 0 && progress.value < 1 ? 'keep' : 'hold'
})
/** The alert goes to the first selected group. A call is no group. */
const target = computed(() => floor.selected.find((t) => !t.startsWith('call:')))
const ownEmergencies = computed(() => [...floor.emergencyTalks])

/** The main window draws no frames while it is minimised. */
const host = useWindow()
function down(e?: PointerEvent) {
  if (pressedAt) return
  if (e) (e.currentTarget as HTMLElement).setPointerCapture(e.pointerId)
  pressedAt = performance.now()
  sent = accepted.value = false
  tick()
}
function tick() {
  progress.value = Math.min(1, (performance.now() - pressedAt) / HOLD_MS)
  if (progress.value < 1) { frame = host.requestAnimationFrame(tick); return }
  sent = true
  const talk = target.value
  const press = pressedAt
  void attempt(() => alerts.raise(talk ? Number(talk) : undefined)).then((ok) => { if (press === pressedAt) accepted.value = ok })
  // If the button is still held, the person speaks at once.
  if (talk) floor.pressOnly([talk], 'emergency')
}
function up() {
  host.cancelAnimationFrame(frame)
  if (sent) floor.releaseOnly('emergency')
  pressedAt = progress.value = 0
  sent = false
}
function onKeydown(e: KeyboardEvent) {
  if (e.code !== 'Enter') return
  e.preventDefault()
  if (!e.repeat) down()
}
function onKeyup(e: KeyboardEvent) {
  const releasesEnter = lifts(e, 'Enter')
  if (!releasesEnter) return
  e.preventDefault()
  up()
}
onBeforeUnmount(up)
</script>

<template>
  <div class="wrap">
    <button
      class="emergency" data-testid="emergency" data-hold="emergency" :class="{ holding: progress > 0 }"
      @pointerdown.prevent="down"
      @pointerup="up" @pointercancel="up" @lostpointercapture="up" @blur="up" @keydown="onKeydown" @keyup="onKeyup" @contextmenu.prevent
    >
      <span class="fill" :style="{ width: `${progress * 100}%` }" aria-hidden="true"></span>
      <b>{{ $t('emergency.name') }}</b>
      <small>{{ $t(`emergency.${hintKey}`) }}</small>
    </button>
    <div v-if="alerts.raising?.failed" class="state bad at-risk pulse" role="alert">{{ $t('emergency.retrying', { n: alerts.raising.tries }) }}</div>
    <button v-for="t in ownEmergencies" :key="t" class="state small danger" @click="attempt(() => floor.endEmergency(t))">
      {{ $t('emergency.end', { group: record.nameOf(Number(t)) }) }}
    </button>
  </div>
</template>

<style scoped>
.wrap { display: grid; gap: .3rem; align-content: center; width: 8rem; }
.emergency {
  position: relative; overflow: hidden; min-height: 3.5rem;
  padding: 0 .2rem;
  touch-action: none; user-select: none; display: grid; align-content: center; justify-items: center;
}
.holding { background: var(--neutral); color: var(--neutral-ink); }
b, small { position: relative; }
.fill { position: absolute; left: 0; top: 0; bottom: 0; background: var(--key-alarm); }
.state { font-size: .85rem; white-space: normal; }
.slim .wrap { width: 12rem; }
.slim .emergency { min-height: 2.4rem; padding: 0 .5rem; display: flex; gap: .5rem; align-items: center; justify-content: center; }
</style>
