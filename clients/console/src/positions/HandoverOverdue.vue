<script setup lang="ts">
import { ref, watch } from 'vue'
import { get } from '../wire/http'
import type { List, Recipient } from '../wire/types'

/** Names the first of a notice's overdue people, whom the next shift must go on calling. */
const props = defineProps<{ notice: string; count: number }>()
const names = ref<string[]>([])
watch([() => props.notice, () => props.count], async ([notice, count]) => {
  names.value = []
  // If the names can't be read, the count still stands.
  const list = await get<List<Recipient>>(`/notices/${notice}/recipients?state=overdue&limit=20`).catch(() => undefined)
  if (notice === props.notice && count === props.count) names.value = (list?.items ?? []).map((r) => r.name)
}, { immediate: true })
</script>

<template>
  <b class="bad" data-testid="handover-overdue">
    · {{ $t('handover.missing', { names: names.join('、') }) }}{{ names.length < count ? '…' : '' }}
  </b>
</template>
