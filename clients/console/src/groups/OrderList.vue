<script setup lang="ts">
import { computed, onMounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import LiveDelivery from '../delivery/LiveDelivery.vue'
import { useDeliveries } from '../delivery/store'
import { inWords, reachWords } from '../delivery/summary'
import ReadersLine from '../partners/ReadersLine.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { now, span, stamp } from '../ui/time'
import { post } from '../wire/http'
import type { RollCall } from '../wire/types'
import CallAll from './CallAll.vue'
import LaterOrders from './LaterOrders.vue'
import MissingRow from './MissingRow.vue'
import OrderCalls from './OrderCalls.vue'
import OrderEntries from './OrderEntries.vue'
import FileButton from '../duty/FileButton.vue'
import { MAX_ENTRIES, confirmed, groupsOf, late, missing, reached, totalsOf } from './orders'
import RealMark from '../plans/RealMark.vue'
import { writerOf } from '../warnings/words'

/**
 * Shows who has confirmed an order. People who haven't can be called here and ticked off. `order.order` is
 * the order's text, and `order.site` is set if another site gave it. An `unrecorded` order is only in a
 * node's memory. An order is `unheard` if its signal didn't sound in full, and `unwritten` if its message
 * reached nobody. A `brief` list leaves room for other orders.
 */
const props = defineProps<{ order: RollCall; unrecorded?: boolean; brief?: boolean }>()
const { t } = useI18n()
const record = useRecord()
const session = useSession()
const sites = useSites()
const deliveries = useDeliveries()

onMounted(() => { if (props.order.site && !sites.names.has(props.order.site)) void sites.load() })

const missingEntries = computed(() => missing(props.order))
/** Drawing thousands of rows would delay the talk key. */
const AT_ONCE = 60
const drawn = ref(AT_ONCE)
const confirmedEntries = computed(() => confirmed(props.order))
/** This comes from the delivery's summary, because the order's list has only the people who are known here. */
const everybodyConfirmed = computed(() => !!deliveries.summaries.get(props.order.id)?.done)
/** A full list doesn't tell how many are meant; the summary does, a little later. */
const orMore = computed(() => (props.order.called.length >= MAX_ENTRIES && !deliveries.summaries.has(props.order.id) ? '+' : ''))
/** How many people are meant (`all`), have `confirmed`, and still haven't (`open`). */
const totals = computed(() => totalsOf(props.order, deliveries.summaries.get(props.order.id)?.people))
/** The people who confirmed the order's signal by a key, but gave no receipt for its text. */
const signalOnly = computed(() => deliveries.summaries.get(props.order.id)?.signal_only?.join('、'))
const overdue = computed(() => late(props.order))
const sumColour = computed(() => {
  if (!someMissing.value) return 'good'
  return overdue.value ? 'bad' : 'warn'
})
/** The names of the order's groups, and of the groups that are patched to them. */
const groupNames = computed(() => reached(groupsOf(props.order), record.patchOf).map(record.nameOf).join('、'))
const unreachedSites = computed(() => deliveries.summaries.get(props.order.id)?.sites.unreachable)
const reasons = computed(() =>
  new Map(deliveries.summaries.get(props.order.id)?.unreached.map((x) => [x.unit, inWords(x).reason])))
watch(() => deliveries.summaries.get(props.order.id)?.more, (more) => {
  if (more) deliveries.listAll(props.order.id)
}, { immediate: true })
const callAll = ref<{ running?: unknown }>()
/** Closes the order's list, after a question. For another site's order, only this site's list is closed. */
async function end() {
  const summary = deliveries.summaries.get(props.order.id)
  const n = totals.value.open
  const questionIfNobodyOpen = summary?.sites.unreachable ? reachWords.value.endOrder(summary.sites.unreachable) : t('order.end_all')
  const question = n ? t('order.end_sure', { n }) : questionIfNobodyOpen
  const preface = props.order.site ? reachWords.value.order.endOwnList : ''
  const calls = callAll.value?.running ? t('order.end_calls') : ''
  if (!(await ask(preface + question + calls, t('order.end'), true))) return
  await attempt(() => post(`/roll-calls/${props.order.id}/stop`, {}))
}
const someMissing = computed(() =>
  missingEntries.value.length > 0 || (props.order.called.length >= MAX_ENTRIES && totals.value.open > 0))
</script>

<template>
  <article class="panel col" :class="{ late: overdue, brief }" :data-testid="`order-${order.id}`">
    <div class="row">
      <span v-if="order.exercise" class="chip">{{ $t('exercise.tag') }}</span><RealMark :mark="order.exercise" />
      <span class="grow text">
        <b>{{ order.order }}</b>
        <small class="dim" :title="stamp(order.start)">
          {{ [groupNames, writerOf(order.by), span(now - order.start)].filter(Boolean).join(' · ') }}
        </small>
      </span>
      <FileButton
        v-if="!unrecorded" :thing="{ kind: 'order', key: order.id }" :title="`${order.order} ${groupNames}`"
      />
      <button v-if="session.has('admit_call')" class="small" data-testid="order-end" @click="end">{{ $t('order.end') }}</button>
    </div>
    <LaterOrders :order="order.id" />
    <b v-if="unrecorded" class="bad" role="alert" data-testid="order-unrecorded">{{ reachWords.order.unrecorded }}</b>
    <b v-if="order.site" class="warn" data-testid="order-from">{{ reachWords.order.from(sites.nameOf(order.site)) }}</b>
    <b v-if="order.unheard" class="bad" role="alert" data-testid="order-unheard">{{ $t('order.unheard') }}</b>
    <b v-if="order.unwritten" class="bad" role="alert">{{ $t('order.unwritten') }}</b>
    <small v-if="groupsOf(order).some((n) => record.groups.get(n)?.open)" class="warn">{{ $t('folders.open_order') }}</small>
    <ReadersLine
      what="order" :to="reached(groupsOf(order), record.patchOf)" :marked="!!order.exercise" :unsent="order.unwritten"
    />
    <b v-if="order.called.length >= MAX_ENTRIES" class="bad">{{ $t('folders.list_full', { n: MAX_ENTRIES }) }}</b>
    <b v-if="signalOnly" class="warn" data-testid="order-signal-only">{{ reachWords.order.signalOnly(signalOnly) }}</b>
    <OrderCalls v-if="session.has('admit_call')" :order="order" :signal-only="deliveries.summaries.get(order.id)?.signal_only" />
    <b v-if="unreachedSites" class="bad">{{ $t('order.sites_unreached', { n: unreachedSites }) }}</b>
    <div v-if="someMissing || everybodyConfirmed" class="row">
      <b role="status" class="grow" :class="sumColour" data-testid="order-sum">
        {{ someMissing
          ? $t(overdue ? 'order.unconfirmed' : 'order.waiting', { n: totals.open + orMore, all: totals.all + orMore })
          : $t('order.all', { all: totals.all }) }}
      </b>
      <CallAll v-if="session.has('warn') && !unrecorded" ref="callAll" :order="order" :open="totals.open" />
    </div>
    <ul v-if="missingEntries.length" class="scroll">
      <MissingRow
        v-for="e in missingEntries.slice(0, drawn)" :key="`${e.unit}${e.net}${e.name}`" :order="order" :entry="e"
        :reason="reasons.get(e.unit)"
      />
      <li v-if="missingEntries.length > drawn" class="row">
        <button class="small grow" @click="drawn += AT_ONCE">
          {{ $t('order.more', { n: missingEntries.length - drawn }) }}
        </button>
      </li>
    </ul>
    <LiveDelivery :id="order.id" class="delivery" :named-above="missingEntries.map((e) => e.unit)" />
    <details v-if="confirmedEntries.length || totals.confirmed > 0" data-testid="order-confirmed">
      <summary class="good">{{ $t('order.confirmed', { n: Math.max(confirmedEntries.length, totals.confirmed) }) }}</summary>
      <OrderEntries :order="{ ...order, called: confirmedEntries }" />
      <small v-if="totals.confirmed > confirmedEntries.length" class="dim">
        {{ reachWords.order.beyondList(totals.confirmed - confirmedEntries.length) }}
      </small>
    </details>
  </article>
</template>

<style scoped>
article { gap: .15rem; padding: .3rem var(--space-2); border-left: .3rem solid var(--wait); }
.late { border-left-color: var(--bad); }
.delivery { font-size: var(--type-small); }
ul {
  display: grid; grid-template-columns: repeat(auto-fill, minmax(14.5rem, 1fr)); gap: 0 var(--space-3);
  max-height: 34vh;
  margin: 0; padding: 0;
}
.brief ul { max-height: 8.4rem; }
.text small { display: inline-block; }
.row .text { min-width: 11rem; } .text b { margin-right: var(--space-1); }
</style>
