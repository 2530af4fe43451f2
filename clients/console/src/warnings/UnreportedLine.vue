<script setup lang="ts">
import { computed } from 'vue'
import type { ID } from '../wire/types'
import { useRecipients } from './paging'
import type { Filter } from './recipients'

/** Names the first few people to whom a notice was sent, but for whom no delivery report has come. */
const props = defineProps<{ notice: ID; count: number }>()
const MAX_NAMES = 5
const unreported: Filter = { state: 'unreached', only: (r) => !!r.sent && !r.unreachable }
const { page } = useRecipients(props.notice, () => unreported, MAX_NAMES)
const names = computed(() => {
  const rows = page.value?.rows ?? []
  return rows.map((r) => r.name).join('、') + (props.count > rows.length ? '…' : '')
})
</script>

<template>
  <b class="warn" data-testid="unreported">{{ $t('warnings.unreported', { n: count, names }) }}</b>
</template>
