<script setup lang="ts">
import { computed } from 'vue'
import { textOf } from '../messages/text'
import { usePartners } from '../partners/store'
import { useRecord } from '../record/store'
import { clock } from '../ui/time'
import { get } from '../wire/http'
import type { ID, OrderSequels } from '../wire/types'
import { useLaterTexts } from './later'
import { groupsOf } from './orders'
import { unknownSequels, useOpenOrders } from './unrecorded'

/** Names what the inboxes say has followed an order, so that no dispatcher reads an outdated destination out. */
const props = defineProps<{ order: ID }>()
const [record, orders, partners] = [useRecord(), useOpenOrders(), usePartners()]
const sequels = useLaterTexts(() => props.order, (id) => get<OrderSequels>(`/orders/${id}/later`))
const lines = computed(() => {
  const given = record.rollcalls.get(props.order) ?? orders.all.find((r) => r.id === props.order)
  const groups = given ? groupsOf(given) : []
  const unknown = given ? unknownSequels(given, orders.all, orders.isUnrecorded) : []
  return [...unknown, ...sequels.value?.items ?? []].map((x) => {
    const [reached, toGroups] = [groups.filter((n) => x.to.includes(n)), x.to.filter((n) => record.groups.has(n))]
    return {
      id: x.id, isOrder: !!x.order, at: clock(x.at), who: record.nameOf(x.from), own: reached.length > 0,
      text: textOf({ text: x.text, calls_off: record.messages.get(x.id)?.calls_off }),
      groups: (toGroups.length ? toGroups : x.to).map(record.nameOf).join('、'),
      others: groups.filter((n) => !reached.includes(n)).map(record.nameOf).join('、'),
      stopsHere: partners.list.length > 1 && partners.list.some((p) => p.unit === x.from),
    }
  })
})
const later = computed(() => lines.value.filter((x) => x.isOrder).sort((a, b) => Number(b.own) - Number(a.own)))
const flashes = computed(() => lines.value.filter((x) => !x.isOrder))
</script>

<template>
  <b v-for="line in later" :key="line.id" :class="line.own ? 'bad' : 'dim'" data-testid="later-order">
    {{ $t(line.own ? 'order.followed' : 'order.followed_elsewhere', line) }}
  </b>
  <b v-for="m in flashes" :key="m.id" class="bad">
    {{ $t('order.followed_by_flash', m) }}
    <span v-if="m.others" class="warn">{{ $t('order.flash_missed', m) }}</span>
    <span v-if="m.stopsHere" class="warn">{{ $t('partners.not_passed_on') }}</span>
  </b>
  <b v-if="sequels?.more" class="bad">{{ $t('order.more_followed') }}</b>
  <small v-if="flashes.length" class="warn">{{ $t('order.flash_not_called') }}</small>
</template>

<style scoped>
b { display: block; }
</style>
