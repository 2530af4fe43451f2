<script setup lang="ts">
import { computed, onBeforeUnmount, watch } from 'vue'
import { useFloor } from '../floor/store'
import { local } from '../ui/time'
import { useVoice } from '../voice/store'
import { useFeed } from './feed'
import { tapped } from './hand'
import { useRadio } from './radio'
import { causeOf, words } from './words'

/** slim: below other things; it talks all the same. */
defineProps<{ slim?: boolean }>()
const floor = useFloor()
const voice = useVoice()
const feed = useFeed()
const radio = useRadio()
const v = floor.view
const emergency = computed(() => floor.emergencyTalks.has(radio.main ?? ''))
const group = computed(() => Number(floor.answering ?? radio.group))
const left = computed(() => (v.limit && v.state === 'granted' ? Math.ceil((v.limit * 1000 - (local.value - v.since)) / 1000) : Infinity))
const mood = computed(() => {
  if (v.state === 'granted') return emergency.value ? 'alarm' : v.hearing > 0 ? 'go' : 'alone'
  if (v.state === 'requesting' || v.state === 'queued') return 'wait'
  return v.state === 'denied' ? 'no' : voice.canTalk === true ? 'ready' : 'dead'
})
const word = computed(() => {
  const t = words.value.talk
  if (voice.silent && v.state !== 'idle') return t.silent
  switch (v.state) {
    case 'granted':
      if (emergency.value) return v.hearing > 0 ? t.emergency : t.emergency_alone
      return v.hearing > 0 ? t.go : t.alone
    case 'requesting': return t.ask
    case 'queued': return t.queued(v.place)
    case 'denied': return causeOf(v.cause)
    default: return voice.canTalk !== true ? causeOf(String(voice.canTalk)) : tapped.value ? t.tap : t.hold
  }
})
const below = computed(() => (left.value <= 15
  ? words.value.talk.left(Math.max(0, left.value))
  : v.state === 'granted' && tapped.value ? words.value.talk.again
  : ''))

/** The finger that holds the key: drops of water are fingers, too. */
let finger: number | undefined
/** There may be two of these keys: each lets go what it has pressed. */
let pressed = false
function letGo() {
  if (pressed) floor.held.release('pointer')
  pressed = false
}
/** The key also prevents touchstart: otherwise Chromium waits 100 ms for a gesture, and holds back the server's answer. */
function down(e: PointerEvent) {
  if (e.button !== 0 || finger !== undefined) return
  finger = e.pointerId
  ;(e.currentTarget as HTMLElement).setPointerCapture(e.pointerId)
  if (tapped.value && floor.held.has('pointer')) { pressed = true; letGo(); return }
  pressed = true
  floor.held.press('pointer')
}
function up(e: PointerEvent) {
  if (e.pointerId !== finger) return
  finger = undefined
  if (!tapped.value) letGo()
}
onBeforeUnmount(letGo)

const shakes = { granted: [50], denied: [90, 60, 90], queued: [30, 40, 30] } as Record<string, number[]>
watch(() => v.state, (now, before) => {
  if (shakes[now]) navigator.vibrate?.(shakes[now])
  if (before === 'granted' && now === 'idle') navigator.vibrate?.(25)
})
</script>

<template>
  <button
    class="key" :class="[mood, { slim }]" data-testid="ptt" :data-state="v.state" :aria-label="words.talk.aria" @pointerdown.prevent="down" @pointerup="up"
    @pointercancel="up" @lostpointercapture="up" @touchstart.prevent @contextmenu.prevent @keydown.enter.prevent="$event.repeat || floor.held.press('enter')"
  >
    <b>{{ word }}</b>
    <small v-if="below">{{ below }}</small>
    <small v-else-if="v.state === 'granted' && v.hearing > 0">{{ words.talk.hear(v.hearing) }}</small>
    <small v-else-if="slim && group">{{ words.talk.to(feed.nameOf(group)) }}</small>
  </button>
</template>
