<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import { clock } from '../ui/time'
import type { ID } from '../wire/types'
import { groupsOf, ordersAfter } from './orders'

/** Names the orders that followed one, so that no dispatcher reads an outdated destination out. */
const props = defineProps<{ order: ID }>()
const record = useRecord()
const later = computed(() => {
  const order = record.rollcalls.get(props.order)
  const lines = (order ? ordersAfter(order, record.watched) : [])
    .map((r) => ({ at: clock(r.start).slice(0, 5), groups: groupsOf(r).map(record.nameOf).join('、'), text: r.order,
      own: groupsOf(r).some((n) => groupsOf(order!).includes(n)) }))
  // The newest is enough for each set of groups.
  return lines.filter((x, i) => lines.findIndex((y) => y.groups === x.groups) === i && x.text !== order?.order)
    .sort((a, b) => Number(b.own) - Number(a.own))
})
</script>

<template>
  <b v-for="line in later" :key="line.groups" :class="line.own ? 'bad' : 'dim'" data-testid="later-order">
    {{ $t(line.own ? 'order.followed' : 'order.followed_elsewhere', line) }}
  </b>
</template>

<style scoped>
b { display: block; }
</style>
