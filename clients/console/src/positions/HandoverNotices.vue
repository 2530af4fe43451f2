<script setup lang="ts">
import { computed } from 'vue'
import { stamp } from '../ui/time'
import { areaOf, partsOf, textOf, warns } from '../warnings/notice'
import NoticeBadge from '../warnings/NoticeBadge.vue'
import { useWarnings } from '../warnings/store'
import type { Notice } from '../wire/types'
import HandoverPart from './HandoverPart.vue'

/** The warnings in force and the call lists that run. Whom they still owe something is in the queue's rows. */
const warnings = useWarnings()
const parts = computed(() => [
  { name: 'warnings', rows: warnings.open.filter(warns) },
  { name: 'call_lists', rows: warnings.open.filter((n) => n.kind === 'call_list') },
].filter((part) => part.rows.length))
function placeOf(n: Notice): string {
  const named = [...new Set(partsOf(n).flatMap((p) => textOf(p).places ?? []))]
  return (named.length ? named : areaOf(n).divisions.map(warnings.nameOf)).join('、')
}
</script>

<template>
  <p v-if="warnings.failed" class="bad" role="alert">{{ $t('warnings.failed') }} {{ warnings.failed }}</p>
  <HandoverPart
    v-for="{ name, rows } in parts" :key="name" v-slot="{ row: n }" icon="warn" level="bad" :rows="rows" none="" marked
    :title="$t(`duty.open_${name}`, { n: rows.length })" :data-testid="`handover-${name}`"
  >
    <NoticeBadge :of="n" /> {{ [n.title, placeOf(n), stamp(n.at)].filter(Boolean).join(' · ') }}
  </HandoverPart>
</template>
