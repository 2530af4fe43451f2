<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import LiveDelivery from '../delivery/LiveDelivery.vue'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { all, query } from '../wire/http'
import type { ID, Num, RollCall, Summary } from '../wire/types'
import OrderEntries from './OrderEntries.vue'
import { giverOf } from './giver'
import { groupsOf, totalsOf } from './orders'

/** The orders (撤离) of a past period. */
const props = defineProps<{ from?: number; to?: number; group?: Num | '' }>()
const record = useRecord()
const past = ref<RollCall[]>([])
/** An order's entries fetch their receipts when drawn, so they are drawn only once the order is unfolded. */
const opened = reactive(new Set<ID>())
/** The record's copy of an order is preferred, since events keep it up to date. */
const shown = computed(() => past.value.map((r) => record.rollcalls.get(r.id) ?? r)
  .filter((r) => r.order && (!props.group || groupsOf(r).includes(props.group))))
function figures(r: RollCall, summary?: Summary): { n: number; all: number } {
  const { meant, confirmed } = totalsOf(r, summary)
  return { n: meant - confirmed, all: meant }
}
watch(() => [props.from, props.to, record.rollcalls.size], () => void attempt(async () => {
  past.value = await all<RollCall>('/roll-calls' + query({ from: props.from, to: props.to, limit: 200 }))
}), { immediate: true })
</script>

<template>
  <section v-if="shown.length" class="panel past" data-testid="order-history">
    <details v-for="r in shown" :key="r.id" :data-testid="`past-${r.id}`" @toggle="opened.add(r.id)">
      <summary>
        <b>{{ stamp(r.start) }} {{ $t('log.order') }}</b> {{ r.exercise ? $t('warnings.drill') : '' }}{{ r.order }}
        <small class="dim">{{ [...groupsOf(r).map(record.nameOf), giverOf(r)].join(' · ') }}</small>
        <LiveDelivery :id="r.id" v-slot="{ summary }" class="verdict-of">
          <span v-if="figures(r, summary).n" class="bad">{{ $t('order.some', figures(r, summary)) }}</span>
          <span v-else-if="summary?.done" class="good">{{ $t('order.all', { all: figures(r, summary).all }) }}</span>
          <DeliveryMark v-else-if="summary" :state="summary.state" needs-confirmation />
        </LiveDelivery>
      </summary>
      <LiveDelivery v-if="opened.has(r.id)" :id="r.id" />
      <OrderEntries v-if="opened.has(r.id)" :order="r" />
    </details>
  </section>
</template>

<style scoped>
.past { flex: none; max-height: 45%; overflow: auto; } summary { cursor: pointer; padding: .2rem 0; }
.verdict-of { display: inline; margin-left: .6rem; }
</style>
