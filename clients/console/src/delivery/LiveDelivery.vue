<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import type { ID } from '../wire/types'
import ReachSummary from './ReachSummary.vue'
import { useDeliveries } from './store'
import { reachWords } from './summary'

/** The delivery of a message or an order. It is fetched only while it is in view, so a long list costs nothing. */
const props = defineProps<{ id: ID }>()
const deliveries = useDeliveries()
const box = ref<HTMLElement>()
const summary = computed(() => deliveries.summaries.get(props.id))
let stopFollowing: (() => void) | undefined
let observer: IntersectionObserver | undefined
function setVisible(visible: boolean): void {
  stopFollowing?.()
  stopFollowing = visible ? deliveries.follow(props.id) : undefined
}
onMounted(() => {
  if (!window.IntersectionObserver) { setVisible(true); return }
  observer = new IntersectionObserver((entries) => setVisible(entries[entries.length - 1].isIntersecting))
  observer.observe(box.value!.parentElement!)
})
onUnmounted(() => { observer?.disconnect(); setVisible(false); deliveries.forget(props.id) })
</script>

<template>
  <div ref="box">
    <slot :summary="summary"><ReachSummary v-if="summary" :summary="summary" /></slot>
    <button v-if="summary?.more && !$slots.default" class="plain small bad" @click="deliveries.listAll(id)">
      {{ reachWords.more(summary.more) }}
    </button>
  </div>
</template>
