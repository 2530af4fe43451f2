<script setup lang="ts">
import { onUnmounted, ref, watch } from 'vue'
import { attempt } from '../ui/fault'
import { useWarnings } from '../warnings/store'
import { get } from '../wire/http'
import type { ID, NoticeInfo, Tally } from '../wire/types'

/** How many people are overdue on the warning or the call list of a step. */
const props = defineProps<{ notice: ID }>()
const warnings = useWarnings()
const tally = ref<Tally>()
/** If an event updates the tally during the request, the reply is older and is dropped. */
async function read() {
  const before = tally.value
  const answer = await get<NoticeInfo>(`/notices/${props.notice}`)
  if (tally.value === before) tally.value = answer.tally
}
watch(() => warnings.loads, () => attempt(read), { immediate: true })
onUnmounted(warnings.follow((p) => { if (p.notice === props.notice) tally.value = p.tally }))
</script>

<template>
  <b v-if="tally?.overdue" class="bad" data-testid="step-tally">{{ $t('plans.overdue') }} {{ tally.overdue }}</b>
</template>
