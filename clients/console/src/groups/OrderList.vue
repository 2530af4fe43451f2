<script setup lang="ts">
import { computed } from 'vue'
import LiveDelivery from '../delivery/LiveDelivery.vue'
import { useDeliveries } from '../delivery/store'
import { reachWords } from '../delivery/summary'
import ReadersLine from '../partners/ReadersLine.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import FromBackup from '../status/FromBackup.vue'
import WayLines from '../thin/WayLines.vue'
import type { RollCall } from '../wire/types'
import LaterOrders from './LaterOrders.vue'
import MissingNames from './MissingNames.vue'
import OrderCalls from './OrderCalls.vue'
import OrderEntries from './OrderEntries.vue'
import { MAX_ENTRIES, confirmed, groupsOf, missing, reached, totalsOf } from './orders'

/** What an order's open row shows. `order.site` is set if another site gave it. An `unrecorded` one is only in memory. */
const { order } = defineProps<{ order: RollCall; unrecorded?: boolean }>()
const [record, session, sites, deliveries] = [useRecord(), useSession(), useSites(), useDeliveries()]
if (order.site && !sites.names.has(order.site)) void sites.load()

const summary = computed(() => deliveries.summaries.get(order.id))
const listed = computed(() => confirmed(order))
const allConfirmed = computed(() => totalsOf(order, summary.value).confirmed)
/** The people who confirmed the order's signal by a key, but gave no receipt for its text. */
const signalOnly = computed(() => summary.value?.signal_only?.join('、'))
</script>

<template>
  <FromBackup :at="order.start" class="warn" :text="$t('order.from_backup')" :resent="$t('order.resent')" />
  <LaterOrders :order="order.id" />
  <b v-if="unrecorded" class="warn" data-testid="order-unrecorded">{{ reachWords.order.unrecorded }}</b>
  <span v-if="order.site" data-testid="order-from">{{ reachWords.order.from(sites.nameOf(order.site)) }}</span>
  <WayLines v-if="!order.site && order.message" class="warn" :of="order.message" :sent="order.start" />
  <MissingNames :order="order" />
  <b v-if="signalOnly" class="warn" data-testid="order-signal-only">{{ reachWords.order.signalOnly(signalOnly) }}</b>
  <OrderCalls v-if="session.has('admit_call') && !order.end" :order="order" :signal-only="summary?.signal_only" />
  <small v-if="groupsOf(order).some((n) => record.groups.get(n)?.open)" class="dim">{{ $t('folders.open_order') }}</small>
  <ReadersLine
    what="order" :to="reached(groupsOf(order), record.patchOf)" :marked="!!order.exercise" :unsent="order.unwritten"
  />
  <b v-if="order.called.length >= MAX_ENTRIES" class="warn">{{ $t('folders.list_full', { n: MAX_ENTRIES }) }}</b>
  <LiveDelivery :id="order.id" :named-above="missing(order).map((e) => e.unit)" />
  <details v-if="allConfirmed" data-testid="order-confirmed">
    <summary class="good">{{ $t('order.confirmed', { n: allConfirmed }) }}</summary>
    <OrderEntries :order="{ ...order, called: listed }" />
    <small v-if="allConfirmed > listed.length" class="dim">{{ reachWords.order.beyondList(allConfirmed - listed.length) }}</small>
  </details>
</template>
