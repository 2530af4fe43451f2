<script setup lang="ts">
import { onBeforeUnmount } from 'vue'
import { useEmergency } from './emergency'
import { useTabs } from './tabs'
import { words } from './words'

/** The key that raises an alert when it is held. `emergency.part` is the progress of holding it, 0 to 1. */
const emergency = useEmergency()
function down(e: PointerEvent) {
  ;(e.currentTarget as HTMLElement).setPointerCapture(e.pointerId)
  emergency.down()
  useTabs().claim()
}
onBeforeUnmount(emergency.up)
</script>

<template>
  <button
    class="sos" data-testid="emergency" data-hold="emergency" :aria-label="`${words.alarm.name}，${words.alarm.hold}`"
    @pointerdown.prevent="down" @pointerup="emergency.up"
    @pointercancel="emergency.up" @lostpointercapture="emergency.up" @contextmenu.prevent
  >
    <span class="fill" :style="{ height: `${emergency.part * 100}%` }" aria-hidden="true"></span>
    <b>{{ words.alarm.name }}</b>
    <small>{{ emergency.part > 0 && emergency.part < 1 ? words.alarm.keep : words.alarm.hold }}</small>
  </button>
</template>
