<script setup lang="ts">
import { computed } from 'vue'
import { useArrivals } from '../arrivals/store'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { useMessages } from '../messages/store'
import { useSignoffs } from '../signoff/store'
import { stamp } from '../ui/time'
import { areaOf, partsOf, textOf, warns } from '../warnings/notice'
import NoticeBadge from '../warnings/NoticeBadge.vue'
import { useWarnings } from '../warnings/store'
import type { Notice, Num } from '../wire/types'
import HandoverOverdue from './HandoverOverdue.vue'
import HandoverPart from './HandoverPart.vue'
import { isListed } from './open'

/** The hand-over's unread threads, apart from those that are `listed`, and unsent or open warnings and call lists. */
const { listed } = defineProps<{ listed: Num[] }>()
const [messages, warnings] = [useMessages(), useWarnings()]
const [arrivals, signoffs] = [useArrivals(), useSignoffs()]
const unsent = computed(() => [...arrivals.held, ...signoffs.list])
const threads = computed(() => [...messages.threads].filter(([number]) => !listed.includes(number))
  .map(([number, all]) => ({ number, n: all.filter((m) => messages.unread(m) && !isListed(m)).length }))
  .filter(({ n }) => n))
const needsWork = (n: Notice) => warnings.unreachedOf(n) || warnings.tallyOf(n.id).to_call
const parts = computed(() => [
  { name: 'warnings', rows: warnings.open.filter(warns) },
  { name: 'call_lists', rows: warnings.open.filter((n) => n.kind === 'call_list') },
  { name: 'liftings', rows: warnings.open.filter((n) => n.kind === 'cancel' && needsWork(n)) },
].filter((part) => part.rows.length))
function placeOf(n: Notice): string {
  const named = [...new Set(partsOf(n).flatMap((p) => textOf(p).places ?? []))]
  return (named.length ? named : areaOf(n).divisions.map(warnings.nameOf)).join('、')
}
</script>

<template>
  <HandoverPart
    v-if="threads.length" v-slot="{ row: { number, n } }" icon="pen" level="warn" :rows="threads" none=""
    :title="$t('handover.threads', { n: threads.length })" data-testid="handover-threads"
  >
    {{ $t('handover.thread', { name: messages.threadName(number), n }) }}
  </HandoverPart>
  <HandoverPart
    v-if="unsent.length" v-slot="{ row: x }" icon="warn" level="bad" :rows="unsent" none=""
    :title="$t('signoff.unsent')" data-testid="handover-unsent"
  >
    {{ stamp(x.at) }} · {{ x.title }}
  </HandoverPart>
  <p v-if="warnings.failed" class="bad" role="alert">{{ $t('warnings.failed') }} {{ warnings.failed }}</p>
  <HandoverPart
    v-for="{ name, rows } in parts" :key="name" v-slot="{ row: n }" icon="warn" level="bad" :rows="rows" none="" marked
    :title="$t(`duty.open_${name}`, { n: rows.length })" :data-testid="`handover-${name}`"
  >
    <NoticeBadge :of="n" /> {{ [n.title, placeOf(n), stamp(n.at)].filter(Boolean).join(' · ') }}
    <template v-if="warnings.tallyOf(n.id).to_call">
      · {{ $t('warnings.board.to_call', { n: warnings.tallyOf(n.id).to_call }) }}
    </template>
    <HandoverOverdue v-if="warnings.tallyOf(n.id).overdue" :notice="n.id" :count="warnings.tallyOf(n.id).overdue" />
    <DeliveryMark v-if="warnings.unreachedOf(n)" state="unreachable" :count="warnings.unreachedOf(n)" />
  </HandoverPart>
</template>
