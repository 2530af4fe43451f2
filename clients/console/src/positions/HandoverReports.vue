<script setup lang="ts">
import { computed } from 'vue'
import { useQueue } from '../queue/store'
import { useUnarrived } from '../reports/unarrived'
import { notArrived } from '../reports/words'
import HandoverPart from './HandoverPart.vue'

/** The signed reports that are on their way up. Those that can't arrive are in the queue's rows. */
const [queue, unarrived] = [useQueue(), useUnarrived()]
const rows = computed(() => unarrived.list.filter((x) => !queue.partOf(x.report)))
</script>

<template>
  <HandoverPart
    v-if="rows.length" v-slot="{ row }" icon="pen" level="warn" :rows="rows" none=""
    :title="$t('duty.open_reports', { n: rows.length })" data-testid="handover-reports"
  >
    {{ row.title }} · {{ notArrived(row) }}
  </HandoverPart>
</template>
