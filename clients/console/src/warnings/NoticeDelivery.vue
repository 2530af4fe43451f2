<script setup lang="ts">
import { computed } from 'vue'
import { tallyOf, type UnreachedLine } from '../delivery/delivery'
import type { Notice, NoticeInfo, Recipient } from '../wire/types'
import DeliverySummary from '../delivery/DeliverySummary.vue'
import { useGateways } from '../gateways/store'
import LaterOrders from '../groups/LaterOrders.vue'
import { useSession } from '../session/store'
import WayLines from '../thin/WayLines.vue'
import { attempt } from '../ui/fault'
import { now } from '../ui/time'
import { deliveryOf, endedThere, stateOfOutlet, stateOfSite, withheld } from './delivery'
import { ordersAfter } from './later_orders'
import { lifts } from './own'
import { MAX_ROWS, useRecipients } from './paging'
import { useReading } from './reading'
import { keyOf, leadersFirst, settled, type Filter } from './recipients'
import { useWarnings } from './store'
import { foreignMember, stalledSite, unlistedSite, unreachedOutlet, unreachedPerson, unreachedSite } from './unreached'
import UnreportedLine from './UnreportedLine.vue'
import WarnedAbove from './WarnedAbove.vue'
import { word } from './words'

/** How far a notice got. The sites, outlets and people that it doesn't reach come first. */
const props = defineProps<{ notice: Notice }>()
const emit = defineEmits<{ open: [person: Recipient] }>()
const [warnings, session, gateways] = [useWarnings(), useSession(), useGateways()]
const { value: info, failed } = useReading<NoticeInfo>(() => `/notices/${props.notice.id}`)
const waitsForLine = (r: Recipient) => r.unreachable === 'lines_busy'
// People who only wait for a free line get their own request, or they would fill the page and hide those whom
// no call will reach. withheld: the person gets no all-clear, because a newer warning applies to them.
const filters: Filter[] = [
  { state: 'unreachable', only: (r) => !withheld(r) && !waitsForLine(r) }, { state: 'unreachable', only: waitsForLine },
]
const pages = filters.map((filter) => useRecipients(props.notice.id, () => filter, MAX_ROWS).page)
/** More people are unreachable than the loaded pages name. */
const namesOnlySome = computed(() => pages.some((page) => page.value?.next))

/** Uses the fuller tally. Events can lag, and the panel would then show delivered sites without their people. */
const tally = computed(() => {
  const [fromEvents, fetched] = [warnings.tallyOf(props.notice.id), info.value?.tally]
  return fetched && fetched.listed > fromEvents.listed ? fetched : fromEvents
})
/** The list of recipients isn't complete. A `watched` notice needs none here: a site below distributes it. */
const listMissing = computed(() => !!info.value && !info.value.listed && !info.value.watched)
/** Our own people come first, and among them those who must confirm. */
function rank(r: Recipient): number {
  const siteRank = r.site === session.site?.number ? 0 : 3
  if (settled(r)) return siteRank + 2 // nothing more needs doing for the person
  return siteRank + (r.must_confirm ? 0 : 1)
}
const people = computed(() =>
  pages.flatMap((page) => [...(page.value?.rows ?? [])].sort((a, b) => rank(a) - rank(b) || leadersFirst(a, b))))
const silentSites = computed(() => info.value?.silent ?? [])
/** The number of silent sites whose people are missing from the tally. */
const uncountedSites = computed(() => silentSites.value.filter((s) => !endedThere(s)).length)
const outlets = computed(() => info.value?.outlets ?? [])
const isRespondingSite = (site: number) => site !== session.site?.number && !silentSites.value.some((s) => s.site === site)
const siteStates = computed(() => [
  ...(info.value?.sites ?? []).filter((s) => isRespondingSite(s.site)).map(() => 'delivered' as const),
  ...silentSites.value.map(stateOfSite),
])
const unreachedSites = computed(() => silentSites.value.filter((s) => s.reason).map(unreachedSite))
/** Members of the addressed groups at other sites whom no site is calling. */
const foreignMembers = computed(() => (info.value?.foreign ?? []).map(foreignMember))
/** Sites that have the notice, but have stopped sending it. */
const stalled = computed(() => info.value?.stalled ?? [])
const peopleTally = computed(() => deliveryOf(tally.value, stalled.value))
/** Sites that have reported how many people they didn't reach, but not yet their names. */
const unlistedSites = computed(() =>
  (info.value?.unlisted ?? []).filter((u) => !stalled.value.some((s) => s.site === u.site)))
const unreachedPeople = computed(() => [
  ...foreignMembers.value, ...unlistedSites.value.map(unlistedSite), ...stalled.value.map(stalledSite),
  ...people.value.map((r) => unreachedPerson(r, props.notice.id)),
])
const unreachedOutlets = computed(() => outlets.value.filter((o) => stateOfOutlet(o) === 'unreachable').map(unreachedOutlet))
/** If this notice is an all-clear: a later warning that is still in force, and so has overtaken it. */
const newerWarningID = computed(() => info.value?.newer?.[0])
/** The usual advice is to pass a notice on, which may be fatal for an all-clear that a danger has followed. */
function withAdvice(lines: UnreachedLine[]): UnreachedLine[] {
  const caution = ordersAfter(props.notice).length ? 'ordered_since' : newerWarningID.value && 'overtaken'
  return caution ? lines.map((x) => ({ ...x, advice: word('advice', caution) })) : lines
}
/** The wait for SMS delivery reports. A mobile that is off or has no network causes neither report nor refusal. */
const REPORT_WITHIN_MS = 45_000
const smsReportsDue = computed(() => {
  const hasEnded = !!props.notice.cause
  const isAllClear = lifts(props.notice)
  return !hasEnded && !isAllClear && now.value - props.notice.at > REPORT_WITHIN_MS
})
const uncheckedGateways = computed(() => [...new Set(gateways.list.filter((g) => g.fault === 'unchecked').map((g) => g.name))])
const ownRecipient = (who: UnreachedLine) => people.value.find((r) => keyOf(r) === who.key && r.site === session.site?.number)
function open(who: UnreachedLine): void {
  const person = ownRecipient(who)
  if (person) emit('open', person)
}
</script>

<template>
  <div class="parts" data-testid="notice-delivery">
    <p v-if="failed" class="bad" role="alert">{{ failed }}</p>
    <b v-if="info?.order">{{ notice.text }}</b>
    <LaterOrders v-if="info?.order" :order="info.order" />
    <p v-if="newerWarningID" class="bad" data-testid="notice-overtaken">
      <b>{{ $t('warnings.overtaken') }}</b>
      <button class="small" @click="attempt(() => warnings.show(newerWarningID!))">{{ $t('warnings.show_newer') }}</button>
    </p>
    <p v-if="listMissing" class="warn" :data-delivery-worst="info?.cause ? 'unreachable' : 'waiting'">
      {{ $t(info?.cause ? 'warnings.never_listed' : 'warnings.listing') }}
    </p>
    <section v-if="siteStates.length" data-testid="delivery-sites">
      <h3>{{ $t('warnings.part.sites') }}</h3>
      <DeliverySummary :tally="tallyOf(siteStates)" :unreached="withAdvice(unreachedSites)" />
      <WayLines v-if="silentSites.length" class="warn" :of="notice.id" :sent="notice.at" />
    </section>
    <section v-if="outlets.length" data-testid="delivery-outlets">
      <h3>{{ $t('warnings.part.outlets') }}</h3>
      <DeliverySummary :tally="tallyOf(outlets.map(stateOfOutlet))" :unreached="withAdvice(unreachedOutlets)" />
    </section>
    <section v-if="tally.listed || foreignMembers.length" data-testid="delivery-people">
      <h3>{{ $t('warnings.tab.people') }}</h3>
      <DeliverySummary
        :tally="peopleTally" :unreached="withAdvice(unreachedPeople)" :needs-confirmation="tally.to_call > 0" @choose="open"
      >
        <template #action="{ who }">
          <button v-if="warnings.writes && ownRecipient(who)" class="small" @click="open(who)">
            {{ $t('warnings.contact') }}
          </button>
        </template>
      </DeliverySummary>
      <b v-if="namesOnlySome" class="bad" data-testid="names-only-some">{{ $t('warnings.only_some', { n: people.length }) }}</b>
      <UnreportedLine v-if="smsReportsDue && peopleTally.sent" :notice="notice.id" :count="peopleTally.sent" />
      <b v-if="uncheckedGateways.length && peopleTally.sent" class="warn" data-testid="texts-unchecked">
        {{ $t('warnings.unchecked', { names: uncheckedGateways.join('、') }) }}
      </b>
      <b v-if="tally.withheld" class="dim">{{ $t('warnings.withheld', { n: tally.withheld }) }}</b>
      <b v-if="uncountedSites" class="warn">{{ $t('warnings.without_silent', { n: uncountedSites }) }}</b>
    </section>
    <WarnedAbove v-if="info?.overlap?.above" :count="info.overlap.above" :waiting="info.waiting_above ?? []" />
  </div>
</template>

<style scoped>
.parts { flex: none; display: flex; flex-wrap: wrap; gap: .35rem 2rem; max-height: 32vh; overflow: auto; }
section {
  display: grid; grid-template-columns: auto minmax(0, 1fr); gap: 0 var(--space-3); align-items: baseline;
  align-content: start;
}
section > b, section > small { grid-column: 2; font-size: .9rem; }
.parts.panel { max-height: 24vh; padding: .4rem .8rem; font-size: var(--type-small); }
p { flex-basis: 100%; }
h3, p { margin: 0; font-size: 1rem; }
button.small { min-height: 1.5rem; padding: 0 .5rem; }
</style>
