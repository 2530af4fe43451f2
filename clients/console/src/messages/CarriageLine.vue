<script setup lang="ts">
import { computed, onUnmounted, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import WideCarriage from '../delivery/WideCarriage.vue'
import { showHealth } from '../health/address'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { carriageLevel, carried } from '../sites/condition'
import { notEnrolled } from '../sites/gaps'
import { useSites } from '../sites/store'
import { bearerName, wayText } from '../thin/words'
import { stamp } from '../ui/time'
import type { CarriageInfo } from '../wire/types'

/** A message's progress towards other sites: sent, held back, or its expected arrival. */
const props = defineProps<{ message: string; open: boolean }>()
const record = useRecord()
const sites = useSites()
const { t } = useI18n()
/** The closed view shows at most this many sites that are still waiting. */
const MAX_SHOWN = 3
/**
 * A carriage is the message's state towards one site. A waiting one gets its planned route from `sites.ways`:
 * `hops` are the bearers that will carry it, and `handed` is the site that has taken it over.
 */
const carriages = computed<CarriageInfo[]>(() => {
  const ways = new Map((sites.ways.get(props.message) ?? []).map((c) => [c.site, c]))
  return (record.carriages.get(props.message) ?? []).filter((c) => !notEnrolled(c) && !c.wide)
    .map((c) => ({ ...(c.state === 'waiting' && wayOf(c.site, ways.get(c.site))), ...c, name: sites.nameOf(c.site) }))
})
/** The last way by which the message has left for each site. Its route may be gone before the receipt comes. */
const left = new Map<number, CarriageInfo>()
function wayOf(site: number, way: CarriageInfo | undefined): CarriageInfo | undefined {
  if (way && ['taken', 'passed', 'written'].includes(carried(way))) left.set(site, way)
  return left.get(site) ?? way
}
const wide = computed(() => record.carriages.get(props.message)?.find((c) => c.wide))
/** The closed view lists only sites that wait or may not show the text. LiveDelivery summarises the others. */
const shown = computed(() => (props.open
  ? carriages.value
  : carriages.value.filter((c) => c.state === 'waiting' || carried(c) === 'unseen').slice(0, MAX_SHOWN)))
const waits = computed(() => carriages.value.some((c) => c.state === 'waiting'))
// While the message waits, followMessage keeps its routes in `sites.ways` fresh.
let stopFollowing: (() => void) | undefined
watch(waits, (on) => { stopFollowing?.(); stopFollowing = on ? sites.followMessage(props.message) : undefined }, { immediate: true })
onUnmounted(() => stopFollowing?.())

const marks = {
  arrived: '✓', unseen: '?', expired: '✖', evicted: '✖', refused: '✖', not_enrolled: '✖',
  taken: '➜', passed: '➜', sending: '➜', written: '➜', planned: '○', held: '○', needs_fast: '○',
}
const mayMove = ({ thin }: CarriageInfo) =>
  ((thin?.place ?? 0) > 1 || (!!thin?.held && thin.held !== 'too_large')) && useSession().has('talk_anywhere')
/** Names all bearers in use. The earliest arrival is shown. */
function statusText(c: CarriageInfo): string {
  if (c.thin) return wayText(c.thin)
  const hops = c.hops ?? []
  return t(`carriage.${carried(c)}`, {
    at: stamp(c.at), via: c.handed ? sites.nameOf(c.handed) : '', by: [...new Set(hops.map((h) => bearerName(h.bearer)))].join('、'),
    then: hops[0] ? stamp(hops[0].arrives) : '',
  })
}
/** The bearers that were passed over (`c.passed`) because they would take longer. */
function slowerBearers(c: CarriageInfo): string {
  return (c.passed ?? []).map((h) => t('carriage.later', { by: bearerName(h.bearer), then: stamp(h.arrives) })).join('、')
}
/**
 * The site in between, if any: the one that has taken the message over (`handed`), or else the planned next
 * hop.
 */
function relayOf(c: CarriageInfo): { name: string; has: boolean } | undefined {
  if (c.handed && c.handed !== c.site) return { name: sites.nameOf(c.handed), has: true }
  const nextHop = c.hops?.[0]
  return nextHop && nextHop.site !== c.site ? { name: sites.nameOf(nextHop.site), has: false } : undefined
}
/** The sites on the route, this one first, and which of them have the message. */
function path(c: CarriageInfo): { name: string; has: boolean }[] {
  const last = { name: c.name, has: c.state === 'arrived' || c.handed === c.site }
  const between = relayOf(c)
  return [{ name: t('sites.own'), has: true }, ...(between ? [between] : []), last]
}
</script>

<template>
  <WideCarriage v-if="wide" :key="message" kind="messages" :latest="wide" class="carriage" />
  <div v-else-if="shown.length" class="carriage" data-testid="carriage">
    <p v-for="c in shown" :key="c.site" :data-site="c.site" :data-carried="carried(c)">
      <b>{{ c.name }}</b> <span :class="carriageLevel[carried(c)]">{{ marks[carried(c)] }} {{ statusText(c) }}</span>
      <button v-if="mayMove(c)" class="small move" @click="showHealth('sites')">{{ $t('thin.open') }}</button>
      <span v-if="open" class="path">
        <template v-for="(h, i) in path(c)" :key="i">
          <span v-if="i" aria-hidden="true"> → </span>
          <span :class="h.has ? 'good' : 'dim'">{{ h.has ? '✓' : '…' }} {{ h.name }}</span>
        </template>
      </span>
      <span v-if="open && slowerBearers(c)" class="path dim" data-testid="passed">{{ $t('carriage.not_by', { list: slowerBearers(c) }) }}</span>
      <template v-if="open">
        <span v-for="r in c.reports ?? []" :key="r.node + r.what" class="path dim">
          {{ $t(`carriage.report.${r.what}`, { node: r.node, at: stamp(r.at) }) }}<template v-if="r.reason"> ({{ r.reason }})</template>
        </span>
      </template>
    </p>
  </div>
</template>

<style scoped>
.carriage { font-size: .9rem; border-top: 1px dashed var(--line); margin-top: .3rem; padding-top: .2rem; } p { margin: 0; }
.path { display: block; padding-left: 1rem; } .move { margin-left: var(--space-2); }
</style>
