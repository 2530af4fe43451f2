<script setup lang="ts">
import { computed } from 'vue'
import LiveDelivery from '../delivery/LiveDelivery.vue'
import { giverOf } from '../groups/giver'
import LaterOrders from '../groups/LaterOrders.vue'
import { missing } from '../groups/orders'
import { useMatters } from '../matters'
import { dotted } from '../queue/matter'
import MatterAge from '../queue/MatterAge.vue'
import type { Drawn } from '../queue/order'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { nameWithSite } from '../sites/person'
import { stamp } from '../ui/time'
import HandoverOverdue from './HandoverOverdue.vue'
import HandoverPart from './HandoverPart.vue'

/** The queue's rows that aren't matters, in the desk's words. Paper can't be opened, so it adds the names. */
const [matters, queue, record] = [useMatters(), useQueue(), useRecord()]
const orders = computed(() => matters.drawn.filter(({ parts }) => parts[0].object === 'order')
  .map((row) => ({ ...row, order: record.rollcalls.get(row.parts[0].key) })))
// The sheet lists a site that is cut off with the other faults.
const others = computed(() => matters.drawn.filter(({ parts }) => !['order', 'site'].includes(parts[0].object)))
const overdueOf = ({ parts }: Drawn) => parts.find((p) => p.object === 'notice' && p.kind === 'overdue')
</script>

<template>
  <HandoverPart
    v-slot="{ row: { title, line, order } }" icon="siren" level="bad" :title="$t('handover.orders', { n: orders.length })"
    :rows="orders" :none="queue.failed ? '…' : $t('handover.no_orders')" data-testid="handover-orders"
  >
    <b>{{ title }}</b> · {{ line }}
    <template v-if="order">
      · {{ giverOf(order) }} {{ stamp(order.start) }}
      <div v-if="missing(order).length">
        {{ $t('handover.missing', { names: missing(order).map((e) => nameWithSite(e.unit, e.name)).join('、') }) }}
      </div>
      <LaterOrders :order="order.id" />
      <LiveDelivery :id="order.id" />
    </template>
  </HandoverPart>
  <HandoverPart
    v-if="others.length" v-slot="{ row }" icon="warn" level="warn" :title="$t('handover.others', { n: others.length })"
    :rows="others" none="" data-testid="handover-others"
  >
    {{ dotted(row.title, row.line) }} <MatterAge :since="row.since" :due="row.due" />
    <HandoverOverdue v-if="overdueOf(row)" :notice="overdueOf(row)!.key" :count="overdueOf(row)!.count ?? 0" />
  </HandoverPart>
</template>
