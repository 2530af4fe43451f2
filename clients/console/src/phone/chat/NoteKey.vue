<script setup lang="ts">
import { onBeforeUnmount } from 'vue'
import Icon from '../../ui/Icon.vue'
import { local } from '../../ui/time'
import { useCompose } from '../compose'
import { secondsLeftOf } from '../note'
import { words } from '../words'

/** Records a voice note while it is held: for `chat`, or else for the open conversation. */
const props = defineProps<{ chat?: number }>()
const compose = useCompose()
let held = false
function down(e: PointerEvent) {
  ;(e.currentTarget as HTMLElement).setPointerCapture(e.pointerId)
  held = true
  compose.speak(props.chat)
}
function up() {
  if (held) void compose.spoke()
  held = false
}
onBeforeUnmount(up)
</script>

<template>
  <button
    class="note-key" :class="{ records: compose.recording }" data-testid="note" data-hold :disabled="!compose.canRecord"
    @pointerdown.prevent="down" @pointerup="up" @pointercancel="up" @contextmenu.prevent
  >
    <span class="disc"><Icon name="waves" /></span>
    <b>{{ compose.recording ? words.write.recording : words.write.voice }}</b>
    <small v-if="compose.recording">{{ words.talk.left(secondsLeftOf(local - compose.recording.since)) }}</small>
    <slot v-else></slot>
  </button>
</template>
