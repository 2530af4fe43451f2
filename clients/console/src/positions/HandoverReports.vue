<script setup lang="ts">
import { computed } from 'vue'
import { useQueue } from '../queue/store'
import { dueOf } from '../reports/next'
import { useReports } from '../reports/store'
import { useUnarrived } from '../reports/unarrived'
import { countdown, notArrived } from '../reports/words'
import { now } from '../ui/time'
import HandoverPart from './HandoverPart.vue'

/** The hand-over's incidents whose own report is due, or still on its way up. */
const [queue, reports, unarrived] = [useQueue(), useReports(), useUnarrived()]
const rows = computed(() => {
  const parts = queue.parts.filter((p) => p.object === 'incident')
  const onTheirWay = reports.active.map((c) => c.incident).filter((id) => unarrived.of(id))
  return [...new Set([...parts.flatMap((p) => p.incident ?? []), ...onTheirWay])].map((id) => {
    const [chain, own] = [reports.chains.get(id), parts.filter((p) => p.incident === id)]
    return {
      title: chain?.title ?? own.at(0)?.words, exercise: chain?.exercise ?? own.at(0)?.exercise,
      next: chain && dueOf(chain), pending: unarrived.of(id),
    }
  })
})
</script>

<template>
  <HandoverPart
    v-if="rows.length" v-slot="{ row: c }" icon="pen" level="warn" :rows="rows" none=""
    :title="$t('duty.open_reports', { n: rows.length })" data-testid="handover-reports"
  >
    {{ c.title }}
    <template v-if="c.pending"> · {{ notArrived(c.pending) }}</template>
    <template v-if="c.next"> · {{ countdown(c.next, now) }}</template>
  </HandoverPart>
</template>
