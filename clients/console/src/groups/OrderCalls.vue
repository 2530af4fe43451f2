<script setup lang="ts">
import { computed } from 'vue'
import { useCalls } from '../calls/store'
import { reachWords } from '../delivery/summary'
import CallButton from '../people/CallButton.vue'
import { useRecord } from '../record/store'
import { useStatus } from '../status/store'
import type { Num, RollCall, RollEntry } from '../wire/types'
import { confirmed, groupsOf, reached } from './orders'

/**
 * Says who hears an order's group by telephone, and who has hung up without learning the order's text.
 * `signalOnly` names those who confirmed the order's signal by a key, but gave no receipt for its text.
 */
const props = defineProps<{ order: RollCall; signalOnly?: string[] }>()
const [calls, record, status] = [useCalls(), useRecord(), useStatus()]

const orderedGroups = computed(() => reached(groupsOf(props.order), record.patchOf))
const groupCalls = computed(() => calls.list.filter((c) => orderedGroups.value.includes(c.group ?? 0)))
/**
 * Names the order's people whose mobile's call is in this state. A call's `owner` is the person with the
 * mobile.
 */
const mobiles = (state: string) => groupCalls.value
  .filter((c) => c.state === state && props.order.called.some((e) => e.unit === c.owner))
  .map((c) => `${record.nameOf(c.owner ?? 0)}（${record.nameOf(c.group ?? 0)}）`).join('、')
const ringing = computed(() => mobiles('dialling'))
const onLine = computed(() => mobiles('in_group'))

function mayHear(unit: Num): boolean {
  const hasOtherDevice = status.online(unit) && status.presence.get(unit)?.via !== 'phone'
  return hasOtherDevice || groupCalls.value.some((c) => c.state === 'in_group' && [c.owner, c.to, c.from].includes(unit))
}
/** An entry with `net` stands for a whole radio net. */
const isPerson = (e: RollEntry) => !!e.unit && !e.net
const hungUp = computed(() => confirmed(props.order)
  .filter((e) => isPerson(e) && props.signalOnly?.includes(record.nameOf(e.unit)) && !mayHear(e.unit)))
</script>

<template>
  <div v-for="e in hungUp" :key="e.unit" class="row warn" data-testid="order-hung-up">
    <span class="grow">{{ reachWords.order.hungUp(record.nameOf(e.unit)) }}</span>
    <CallButton :unit="e.unit" :real="!order.exercise" small>{{ $t('order.call') }}</CallButton>
  </div>
  <b v-if="onLine" class="warn" data-testid="order-on-line">{{ reachWords.order.onLine(onLine) }}</b>
  <small v-if="ringing" class="dim">{{ reachWords.order.ringing(ringing) }}</small>
</template>
