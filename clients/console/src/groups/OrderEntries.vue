<script setup lang="ts">
import { computed, onMounted } from 'vue'
import { useI18n } from 'vue-i18n'
import UnreadMark from '../messages/UnreadMark.vue'
import PersonName from '../people/PersonName.vue'
import { useRecord } from '../record/store'
import { nameWithSite } from '../sites/person'
import { clock } from '../ui/time'
import type { RollCall, RollEntry } from '../wire/types'
import { absence } from './absence'
import { confirmed, how, missing } from './orders'

/** Lists who has confirmed an order, when and how, and who hasn't. */
const props = defineProps<{ order: RollCall }>()
const { t } = useI18n()
const record = useRecord()
const name = (e: RollEntry) => nameWithSite(e.unit, e.name)
function howConfirmed(e: RollEntry): string {
  const { by, user } = how(e)
  const tickedOffBySelf = !!user && record.people.get(user) === e.unit
  return t(`order.how.${tickedOffBySelf ? 'self' : by}`, { by: record.personOf(user) })
}
/** An order that has ended takes no confirmations, but people can still sign for its message. */
const signedLateAt = (e: RollEntry) => record.receipts.get(props.order.message ?? '')?.get(e.unit)?.steps.find((s) => s.state === 'signed')?.at
const unconfirmed = computed(() => missing(props.order))
onMounted(() => {
  if (props.order.end && props.order.message && unconfirmed.value.length) {
    void record.loadReceipts(props.order.message).catch(() => undefined)
  }
})
</script>

<template>
  <ul>
    <li v-for="e in unconfirmed" :key="`${e.unit}${e.net}${e.name}`" data-testid="entry-missing">
      <b class="bad">✖ <PersonName :unit="e.unit" :name="name(e)" /></b>{{ ' ' }}
      <span v-if="signedLateAt(e)" class="warn">{{ $t('order.later', { at: clock(signedLateAt(e)!) }) }}</span>
      <span v-else class="bad">{{ $t('order.never') }}</span>
      <small v-if="absence(order, e)" class="dim"> · {{ absence(order, e) }}</small>
      <UnreadMark :unit="e.unit" />
    </li>
    <li v-for="e in confirmed(order)" :key="`${e.unit}${e.net}${e.name}`" data-testid="entry-confirmed">
      <b class="good">✓ <PersonName :unit="e.unit" :name="name(e)" /></b>
      {{ clock(e.at ?? 0) }} <small class="dim">{{ howConfirmed(e) }}</small>
      <span v-if="e.counted"> · {{ $t('order.moved', { n: e.moved ?? 0 }) }}</span>
      <UnreadMark :unit="e.unit" />
    </li>
  </ul>
</template>

<style scoped>ul { list-style: none; margin: .3rem 0; padding: 0; columns: 18rem; } li { break-inside: avoid; }</style>
