<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import type { ID, Num } from '../wire/types'
import ReachSummary from './ReachSummary.vue'
import { useDeliveries } from './store'

/** The delivery of a message or an order. It is fetched only while it is in view, so a long list costs nothing. */
const props = defineProps<{ id: ID; namedAbove?: Num[] }>()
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
    <slot :summary="summary">
      <ReachSummary
        v-if="summary" :summary="summary" :more="summary.more" :named-above="namedAbove"
        @unfold="summary.more && deliveries.listAll(id)"
      />
    </slot>
  </div>
</template>
