<script setup lang="ts">
import { ref, watch } from 'vue'
import { local } from '../ui/time'
import { words } from './words'

/** Ends a scrolling text, and says that more follows. Phones show no scroll bar, so people would confirm half of it. */
const MARGIN_PX = 16
const anchor = ref<HTMLElement>()
const more = ref(false)
// `local` is the page's clock, so this measures four times a second.
watch(local, () => {
  const box = anchor.value?.parentElement
  more.value = !!box && box.scrollHeight - box.scrollTop - box.clientHeight > MARGIN_PX
})
function scrollOn() {
  const box = anchor.value!.parentElement!
  box.scrollTop += box.clientHeight * 2 / 3
}
</script>

<template>
  <div ref="anchor" class="more-below">
    <button v-if="more" data-testid="more-below" @click="scrollOn">▼ {{ words.urgent.more_below }}</button>
  </div>
</template>
