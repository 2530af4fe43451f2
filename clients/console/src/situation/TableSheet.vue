<script setup lang="ts">
import { clock, day } from '../ui/time'
import type { SituationSheet } from '../wire/types'
import LeaderTable from './LeaderTable.vue'

/** The leader's table on A4. */
defineProps<{ sheet: SituationSheet }>()
</script>

<template>
  <article data-testid="table-sheet">
    <h1>
      {{ sheet.table.exercise ? $t('reports.exercise') : '' }}{{ $t('situation.table.title', { site: sheet.site }) }}
    </h1>
    <p>{{ $t('situation.table.as_of', { at: `${day(sheet.time)} ${clock(sheet.time).slice(0, 5)}` }) }}</p>
    <LeaderTable :sheet="sheet" on-paper>{{ $t('situation.table.on_paper') }}</LeaderTable>
  </article>
</template>

<style scoped>
article { --cell: .25em .35em; --age: block; --age-gap: 0; }
h1 { font-size: 1.6em; text-align: center; }
article > p:first-of-type { margin: .3em 0 .6em; text-align: center; color: var(--dim); }
@media print { article { font-size: 10pt; --cell: .15em .35em; } }
</style>
