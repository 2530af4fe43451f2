<script setup lang="ts">
import { computed } from 'vue'
import type { ID } from '../wire/types'
import { useRecipients } from './paging'
import type { Filter } from './recipients'

/** Names the first of the people to whom a notice was sent without any word that it has arrived. */
const props = defineProps<{ notice: ID; count: number }>()
const NAMED = 5
const unreported: Filter = { state: 'unreached', only: (r) => !!r.sent && !r.unreachable }
const { page } = useRecipients(props.notice, () => unreported, NAMED)
const names = computed(() => {
  const rows = page.value?.rows ?? []
  return rows.map((r) => r.name).join('、') + (props.count > rows.length ? '…' : '')
})
</script>

<template>
  <b class="warn" data-testid="unreported">{{ $t('warnings.unreported', { n: count, names }) }}</b>
</template>
