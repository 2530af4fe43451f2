<script setup lang="ts">
import { computed, onUnmounted, ref, watch } from 'vue'
import { keepLoading } from '../record/jobs'
import { useBusy } from '../ui/busy'
import Icon from '../ui/Icon.vue'
import { useWarnings } from '../warnings/store'
import { all, post } from '../wire/http'
import type { ID, Notice, NoticeInfo, RollCall } from '../wire/types'
import { MAX_ENTRIES, isPartners, missing } from './orders'
import { callable, nameUncallable } from './uncallable'

/** Starts a call list (叫应) for everybody who hasn't confirmed an order. The server ticks off those who confirm. */
const props = defineProps<{ order: RollCall; open: number }>()
const warnings = useWarnings()
const { busy, run } = useBusy()
const started = ref<ID>()
const running = computed(() => warnings.open.find((n) => n.id === started.value))
const units = computed(() => missing(props.order).filter((e) => !isPartners(e)).flatMap((e) => e.unit || []))
const missesUnlisted = computed(() => props.order.called.length >= MAX_ENTRIES && props.open > units.value.length
  && props.order.called.some((e) => callable(e.unit)))

// The list may have been started at another desk, or before a reload.
const openLists = computed(() => warnings.open.filter((n) => n.kind === 'call_list').map((n) => n.id).join())
let shown = true
onUnmounted(() => { shown = false })
watch(openLists, keepLoading(async () => {
  started.value = (await all<Notice>(`/orders/${props.order.id}/call-lists`)).at(-1)?.id ?? started.value
}, () => shown && !!openLists.value), { immediate: true })

const start = () => run(async () => {
  const list = await post<NoticeInfo>(`/orders/${props.order.id}/call-list`)
  warnings.take(list)
  started.value = list.id
  const meant = missing(props.order).flatMap((e) => e.unit || [])
  nameUncallable(meant, list.audience.groups ? units.value.filter(callable) : list.audience.units ?? [])
})
defineExpose({ running })
</script>

<template>
  <button v-if="running" class="small" @click="warnings.show(running.id, 'callboard')">
    {{ $t('order.call_list') }}
    <b v-if="warnings.unreachedOf(running)" class="bad">
      {{ $t('tasks.unreachable', { n: warnings.unreachedOf(running) }) }}
    </b>
  </button>
  <button
    v-else-if="units.some(callable) || missesUnlisted" class="small primary" :disabled="busy" data-testid="order-call-all" @click="start"
  >
    <Icon name="phone" /> {{ $t('order.call_all') }}
  </button>
</template>
