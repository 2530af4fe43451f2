<script setup lang="ts">
import { computed } from 'vue'
import SupportLine from '../alerts/SupportLine.vue'
import { isGathered, useOpenMatters } from '../matter/open'
import { alertOf, gistOf, handlingOf, saidIn, senderOf, titleOf, wordsOf } from '../matter/words'
import { dotted } from '../queue/matter'
import { useQueue } from '../queue/store'
import { stamp } from '../ui/time'
import HandoverPart from './HandoverPart.vue'

/** The queue's matters, unread texts and missed calls, each once, for the hand-over and the duty log. */
const [open, queue] = [useOpenMatters(), useQueue()]
const matters = computed(() => open.list.filter((x) => !isGathered(x)).map((x) => ({ ...x, exercise: x.lead.exercise })))
const gathered = computed(() => open.list.filter(isGathered).flatMap(saidIn))
const texts = computed(() => gathered.value.filter((p) => p.object === 'message'))
const calls = computed(() => gathered.value.filter((p) => p.object === 'call'))
</script>

<template>
  <HandoverPart
    v-slot="{ row: x }" icon="siren" level="bad" :title="$t('matter.open', { n: matters.length })" :rows="matters"
    :none="queue.failed ? '…' : $t('matter.none')" data-testid="handover-matters"
  >
    <b>{{ titleOf(x) }}</b> ·
    {{ dotted(stamp(x.lead.since), x.waits && $t('matter.untaken'), handlingOf(x), !!x.safe && $t('matter.safe_mark'), gistOf(x)) }}
    <SupportLine v-if="alertOf(x)" :alert="alertOf(x)!" plain />
  </HandoverPart>
  <HandoverPart
    v-if="texts.length" v-slot="{ row: p }" icon="pen" level="warn" :rows="texts" none=""
    :title="$t('duty.unread_texts', { n: texts.length })" data-testid="handover-outside"
  >
    {{ stamp(p.since) }} · {{ senderOf(p) }}：{{ wordsOf(p) }}
  </HandoverPart>
  <HandoverPart
    v-if="calls.length" v-slot="{ row: p }" icon="phone" level="warn" :rows="calls" none=""
    :title="$t('calls.missed_n', { n: calls.length })" data-testid="handover-missed"
  >
    {{ stamp(p.since) }} · {{ senderOf(p) }}
  </HandoverPart>
</template>
