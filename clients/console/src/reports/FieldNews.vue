<script setup lang="ts">
import { computed } from 'vue'
import { clock } from '../ui/time'
import type { Report } from '../wire/types'
import { otherFigures } from './next'
import { writtenAt } from './sequence'
import { word } from './words'

/**
 * Warns a report's writer and signer of incoming reports that give other figures, or that arrived after the
 * form was filled.
 */
const props = defineProps<{ reports: Report[]; counts?: Record<string, number>; filledAt: number }>()
const figures = computed(() => otherFigures(props.reports, props.counts))
const later = computed(() => props.reports.filter((r) => r.incoming && r.at > props.filledAt))
const wordsOf = ({ form }: Report) => [form.text, form.measures, form.trend, form.requests].filter(Boolean).join(' ')
</script>

<template>
  <div v-if="figures.length || later.length" class="news noprint" role="status" data-testid="report-news">
    <div v-if="figures.length">
      {{ $t('reports.other_figures') }}
      <span v-for="{ key, n, from } in figures" :key="key">
        <b>{{ word('count', key) }} {{ n }}</b>（{{ from.office }} {{ clock(writtenAt(from)) }}）
      </span>
    </div>
    <div v-for="r in later" :key="r.id">
      {{ $t('reports.came_later', { from: r.office, at: clock(r.at) }) }} {{ wordsOf(r) }}
    </div>
  </div>
</template>

<style scoped>
.news { flex: none; max-height: 6rem; overflow: auto; padding: .3rem .6rem; border: 1px solid var(--wait); background: var(--wait-bg); }
</style>
