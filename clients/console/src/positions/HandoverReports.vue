<script setup lang="ts">
import { computed } from 'vue'
import { dueOf } from '../reports/next'
import { useReports } from '../reports/store'
import { useUnarrived } from '../reports/unarrived'
import { countdown, notArrived } from '../reports/words'
import { now } from '../ui/time'
import HandoverPart from './HandoverPart.vue'

/** The hand-over's reports that wait to be taken over, are due, or haven't reached the parent site. */
const [reports, unarrived] = [useReports(), useUnarrived()]
const rows = computed(() => reports.active
  .map((c) => ({ ...c, next: dueOf(c), pending: unarrived.of(c.incident) }))
  .filter((c) => c.waiting || c.next || c.pending))
</script>

<template>
  <HandoverPart
    v-if="rows.length" v-slot="{ row: c }" icon="pen" level="warn" :rows="rows" none=""
    :title="$t('duty.open_reports', { n: rows.length })" data-testid="handover-reports"
  >
    {{ c.title }}
    <template v-if="c.waiting"> · {{ $t('duty.reports_waiting', { n: c.waiting }) }}</template>
    <template v-if="c.pending"> · {{ notArrived(c.pending) }}</template>
    <template v-if="c.next"> · {{ countdown(c.next, now) }}</template>
  </HandoverPart>
</template>
