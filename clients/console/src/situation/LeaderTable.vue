<script setup lang="ts">
import { computed } from 'vue'
import type { SituationRow, SituationSheet } from '../wire/types'
import { cellOf, COLUMNS, linkCell } from './table'

/** The leader's table. `rows` are those in sight, if that isn't all. Its font size comes from outside. */
const props = defineProps<{ sheet: SituationSheet; rows?: SituationRow[]; onPaper?: boolean }>()
const total = computed(() => props.sheet.table.total)
/** A single row is its own total. */
const isSummed = computed(() => props.sheet.table.rows.length > 1)
const lines = computed(() => [...(isSummed.value ? [total.value] : []), ...(props.rows ?? props.sheet.table.rows)]
  .map((row) => ({
    row, link: row.site ? linkCell(row, props.sheet) : undefined,
    cells: COLUMNS.map((column) => ({ column, ...cellOf(row, column, props.sheet.time, props.onPaper) })),
  })))
</script>

<template>
  <table>
    <thead>
      <tr>
        <th scope="col" class="name"><slot name="corner">{{ $t('situation.table.site') }}</slot></th>
        <th scope="col" class="link">{{ $t('situation.table.link') }}</th>
        <th v-for="column in COLUMNS" :key="column" scope="col">{{ $t(`situation.table.${column}`) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="{ row, link, cells } in lines" :key="row.site ?? 0" :class="{ total: !link }" :data-site="row.site">
        <th v-if="!link" scope="row">{{ $t('situation.table.total') }}</th>
        <th v-else-if="row.state === 'here' && isSummed" scope="row">{{ $t('situation.table.own') }}</th>
        <th v-else scope="row" class="name">{{ row.name }}</th>
        <td class="link" :class="link?.tone">{{ link?.text }}</td>
        <td v-for="x in cells" :key="x.column" :class="x.tone">
          <b :data-testid="!onPaper && (!link || !isSummed) ? `total-${x.column}` : undefined">{{ x.text }}</b>
          <span v-if="x.of">{{ x.of }}</span><small v-if="x.age">{{ x.age }}</small>
        </td>
      </tr>
    </tbody>
  </table>
  <p>
    <span>{{ $t('situation.table.legend') }}</span>
    <span v-if="total.unsigned" class="warn">{{ $t('situation.table.unsigned') }}</span>
    <slot />
  </p>
</template>

<style scoped>
table { font-variant-numeric: tabular-nums; line-height: 1.2; }
th, td { position: static; padding: var(--cell, .08em .3em); background: none; font-size: 1em; white-space: nowrap; }
thead th { font-size: .85em; }
tbody th { color: var(--text); font-weight: 600; }
.name, .link { white-space: normal; }
td.link { font-size: .85em; }
small { display: var(--age, inline); margin-left: var(--age-gap, .6em); font-size: .75em; color: var(--dim); }
.total { background: var(--quiet); } .total b { font-size: 1.15em; } .total small { display: block; margin: 0; }
.quiet { color: var(--dim); } .quiet b { font-weight: 400; }
.late, .late small { color: var(--wait); }
.life, .life small { background: var(--alarm); color: var(--alarm-ink); }
p {
  display: flex; flex-wrap: wrap; gap: 0 .5em; margin: .3em .3em 0; font-size: .75em; line-height: 1.2;
  color: var(--dim);
}
@media print {
  table { display: table !important; }
  tr { break-inside: avoid; }
  .life, .life small { background: none; color: var(--life); }
  .life b { text-decoration: underline; }
}
</style>
