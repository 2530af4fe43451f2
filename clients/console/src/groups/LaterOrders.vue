<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import { clock } from '../ui/time'
import type { ID } from '../wire/types'
import { groupsOf, ordersAfter } from './orders'
import { useOpenOrders } from './unrecorded'

/** Names the orders that followed one, so that no dispatcher reads an outdated destination out. */
const props = defineProps<{ order: ID }>()
const [record, orders] = [useRecord(), useOpenOrders()]
const later = computed(() => {
  const order = record.rollcalls.get(props.order) ?? orders.all.find((r) => r.id === props.order)
  const lines = (order ? ordersAfter(order, orders.all) : [])
    .map((r) => ({ at: clock(r.start).slice(0, 5), groups: groupsOf(r).map(record.nameOf).join('、'), text: r.order,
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
</template>

<style scoped>
b { display: block; }
</style>
