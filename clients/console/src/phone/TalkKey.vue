<script setup lang="ts">
import { computed, onBeforeUnmount, watch } from 'vue'
import { useFloor } from '../floor/store'
import Icon from '../ui/Icon.vue'
import { local } from '../ui/time'
import { useVoice } from '../voice/store'
import { useAccount } from './account'
import { useFeed } from './feed'
import { tapped } from './hand'
import { secondsLeftOf } from './note'
import { useOfflineTalk } from './offline'
import { useRadio } from './radio'
import { causeOf } from './reasons'
import { words } from './words'

/** The push-to-talk key. `slim`: the compact form, shown below other content. It works the same. */
defineProps<{ slim?: boolean }>()
const floor = useFloor()
const voice = useVoice()
const account = useAccount()
const feed = useFeed()
const [radio, offline] = [useRadio(), useOfflineTalk()]
/**
 * The state of the user's press. `hearing`: the number of listeners. `limit`: the talk time in seconds.
 * `place`: the place in the queue.
 */
const view = floor.view
const emergency = computed(() => floor.emergencyTalks.has(floor.answering ?? radio.main ?? ''))
/** The group that the key talks in: that of an order on the screen, a visited one, else the chosen one. */
const group = computed(() => Number(floor.answering ?? radio.group))
const secondsLeft = computed(() => (view.limit && view.state === 'granted' ? Math.ceil((view.limit * 1000 - (local.value - view.since)) / 1000) : Infinity))
const look = computed(() => {
  if (offline.recording) return 'records'
  if (view.state === 'granted' && emergency.value) return 'alarm'
  if (view.state === 'granted') return view.hearing > 0 ? 'go' : 'alone'
  if (view.state === 'requesting' || view.state === 'queued') return 'wait'
  if (view.state === 'denied') return 'no'
  if (offline.offered) return 'later'
  return voice.canTalk === true ? 'ready' : 'dead' // canTalk is true, or the reason why not
})
const label = computed(() => {
  const t = words.value.talk
  if (voice.silent && view.state !== 'idle') return t.silent
  if (account.disabled) return causeOf('revoked')
  if (offline.recording) return t.recording
  switch (view.state) {
    case 'granted':
      if (!view.hearing && !feed.recording) return t.unheard
      if (emergency.value) return view.hearing > 0 ? t.emergency : t.emergency_alone
      return view.hearing > 0 ? t.go : t.alone
    case 'requesting': return t.ask
    case 'queued': return t.queued(view.place)
    case 'denied': return causeOf(view.cause)
    default:
      if (offline.offered) return tapped.value ? t.tap_record : words.value.write.voice
      if (voice.canTalk !== true) return causeOf(String(voice.canTalk))
      return tapped.value ? t.tap : t.hold
  }
})
const COUNTDOWN_SECONDS = 15
const hint = computed(() => {
  if (offline.recording) {
    const left = secondsLeftOf(local.value - offline.recording.since)
    return left <= COUNTDOWN_SECONDS ? words.value.talk.left(left) : words.value.talk.not_live
  }
  if (offline.offered) return words.value.talk.later(offline.nameOf(offline.chat))
  if (secondsLeft.value <= COUNTDOWN_SECONDS) return words.value.talk.left(Math.max(0, secondsLeft.value))
  return view.state === 'granted' && tapped.value ? words.value.talk.again : ''
})

/** The pointer that holds the key. Others are ignored, since raindrops also register as touches. */
let pointerID: number | undefined
/** Two talk keys may be mounted at once. Each releases only its own press. */
let pressed = false
function release() {
  if (pressed) floor.held.release('pointer')
  pressed = false
}
/**
 * Handles a press. The template also prevents touchstart: otherwise Chromium waits 100 ms for a gesture, and
 * holds back the server's answer.
 */
function down(e: PointerEvent) {
  if (e.button !== 0 || pointerID !== undefined) return
  pointerID = e.pointerId
  ;(e.currentTarget as HTMLElement).setPointerCapture(e.pointerId)
  // In toggle mode (`tapped`) the second tap ends the press, even if the other talk key began it.
  if (tapped.value && floor.held.has('pointer')) { pressed = true; release(); return }
  pressed = true
  floor.held.press('pointer')
}
function up(e: PointerEvent) {
  if (e.pointerId !== pointerID) return
  pointerID = undefined
  if (!tapped.value) release()
}
onBeforeUnmount(release)

const vibrations = { granted: [50], denied: [90, 60, 90], queued: [30, 40, 30] } as Record<string, number[]>
watch(() => view.state, (now, before) => {
  if (vibrations[now]) navigator.vibrate?.(vibrations[now])
  if (before === 'granted' && now === 'idle') navigator.vibrate?.(25)
})
</script>

<template>
  <button
    class="key" :class="[look, { slim }]" data-testid="ptt" data-hold :data-state="view.state"
    :title="words.talk.aria" @pointerdown.prevent="down" @pointerup="up"
    @pointercancel="up" @lostpointercapture="up" @touchstart.prevent @contextmenu.prevent @keydown.enter.prevent="$event.repeat || floor.held.press('enter')"
  >
    <span class="disc"><Icon name="mic" /></span>
    <b :class="{ long: label.length > 8 }">{{ label }}</b>
    <small v-if="hint">{{ hint }}</small>
    <small v-else-if="view.state === 'granted' && view.hearing > 0">{{ words.talk.hear(view.hearing) }}</small>
    <small v-else-if="slim && group">
      {{ words.talk.to(feed.nameOf(group)) }}{{ radio.talker ? ` · ${radio.talker.name} ${words.talk.says}` : '' }}
    </small>
  </button>
</template>
