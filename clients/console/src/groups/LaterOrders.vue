<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import { clock } from '../ui/time'
import type { ID, Message } from '../wire/types'
import { useFlashesAfter } from './flashes'
import { groupsOf, ordersAfter } from './orders'
import { useOpenOrders } from './unrecorded'

/** Names the orders that followed one, so that no dispatcher reads an outdated destination out. */
const props = defineProps<{ order: ID }>()
const [record, orders] = [useRecord(), useOpenOrders()]
const given = computed(() => record.rollcalls.get(props.order) ?? orders.all.find((r) => r.id === props.order))
const MOST_FLASHES = 20
const urgent = useFlashesAfter(() => given.value)
const isOrder = (m: Message) => m.sign && orders.all.some((r) => r.order === m.text)
/** A correction may also come as a flash message. */
const flashes = computed(() => urgent.value.filter((m) => !isOrder(m)).slice(0, MOST_FLASHES))
const later = computed(() => {
  const order = given.value
  const lines = (order ? ordersAfter(order, orders.all) : [])
    .map((r) => ({ at: clock(r.start), groups: groupsOf(r).map(record.nameOf).join('、'), text: r.order,
      own: groupsOf(r).some((n) => groupsOf(order!).includes(n)) }))
  // Of other groups the newest is enough. In its own, an addition may have followed the correction.
  const newestOf = (groups: string) => lines.find((x) => x.groups === groups)
  return lines.filter((x) => (x.own || x === newestOf(x.groups)) && newestOf(x.groups)?.text !== order?.order)
    .sort((a, b) => Number(b.own) - Number(a.own))
})
</script>

<template>
  <b v-for="(line, i) in later" :key="i" :class="line.own ? 'bad' : 'dim'" data-testid="later-order">
    {{ $t(line.own ? 'order.followed' : 'order.followed_elsewhere', line) }}
  </b>
  <b v-for="m in flashes" :key="m.id" class="bad">
    {{ $t('order.followed_by_flash', { at: clock(m.at), text: m.text }) }}
  </b>
</template>

<style scoped>
b { display: block; }
</style>
