<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import LongList from '../ui/LongList.vue'
import { computed, onMounted, ref, toRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useFloor } from '../floor/store'
import { useMessages } from '../messages/store'
import CallButton from '../people/CallButton.vue'
import { usePeople } from '../people/store'
import { usePlot } from '../map/store'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { nameWithSite } from '../sites/person'
import { useSites } from '../sites/store'
import { attempt } from '../ui/fault'
import { now, span, stamp } from '../ui/time'
import { usePlaces } from '../ui/places'
import { go } from '../ui/view'
import type { Alert } from '../wire/types'
import { firstPress, fromPhone, fromTerminal } from './presses'
import { useAlerts } from './store'
import { askedSites, personAndSite } from './way'
import { alertWords } from './words'
import FileButton from '../duty/FileButton.vue'
import ClearDialog from './ClearDialog.vue'
import DeclareReal from '../plans/DeclareReal.vue'
import EndExercise from '../plans/EndExercise.vue'
import RealMark from '../plans/RealMark.vue'

// The open alerts, on every page. An alert is 'raised' until a dispatcher takes it ('acknowledged').
// "Real" means that it is no part of an exercise.

const alerts = useAlerts()
const { t } = useI18n()
const record = useRecord()
const session = useSession()
const link = useLink()
const floor = useFloor()
const people = usePeople()
const plot = usePlot()
const sites = useSites()
onMounted(() => { if (!sites.loaded) void sites.load() }) // for the names of other sites
/** Untaken alerts come first. Among equals, a real alert comes before an exercise's. */
const urgency = (a: Alert): number => (a.state === 'raised' ? 2 : 0) + (a.exercise ? 0 : 1)
// Rows keep their order while the user works in the strip, so that a click doesn't hit another alert.
const { placed: sortedAlerts, hold: holdOrderWhileInUse } = usePlaces(toRef(alerts, 'open'), urgency)
const siteOf = (unit: number): number => Math.floor(unit / 10000)
/** An alert whose sender has no number carries the site's own, which ends in 0000. */
const hasSender = (a: Alert): boolean => a.unit % 10000 !== 0
const FIT_IN_STRIP = 3
/** An alert's stage rises while nobody takes it. These are the first and last stages that have a text. */
const FIRST_SHOWN_STAGE = 2
const LAST_SHOWN_STAGE = 3
const untakenCount = computed(() => alerts.open.filter((a) => a.state === 'raised').length)
/** A unit sees its group's alerts and who handles them, but only dispatchers can take or close them. */
const mayHandle = computed(() => session.has('talk_anywhere'))
const realInExercise = computed(() => mayHandle.value && !!session.site?.exercise && alerts.open.some((a) => !a.exercise))
/** The alert's location as text, or the unit's last known location if the alert has none. */
function locationText(a: Alert): string {
  const p = plot.placeOf(a)
  if (!p) return ''
  const at = `${p.lat.toFixed(5)}, ${p.lon.toFixed(5)}`
  return p.fix ? t('alerts.last_place', { place: at, at: stamp(p.fix.at) }) : t('alerts.place', { place: at })
}
const siteName = (n: number): string => (n === session.site?.number ? session.site.name : sites.nameOf(n))
/** The alert's site of origin, and the higher-level sites that were asked to take it. */
function escalationText(a: Alert): string {
  // `had` is set once that site has confirmed that it has the alert.
  const asked = askedSites(a).map((x) => `${siteName(x.site)} ${stamp(x.at)}${x.had ? '' : t('alerts.no_answer')}`)
  return asked.length ? t('alerts.way', { sites: [siteName(siteOf(a.unit)), ...asked].join(' → ') }) : ''
}
function takerName(a: Alert): string {
  const { person, site } = personAndSite(a.acked_by)
  return site ? t('alerts.person_of', { person, site: siteName(site) }) : record.personOf(a.acked_by)
}
/** An alert that was delayed this long may have an outdated location. */
const LATE_MS = 60e3
/** `came` is when the alert reached this site, and `pressed` when the emergency key was last pressed. */
const cameLate = (a: Alert): boolean => (a.came ?? 0) - (a.pressed ?? a.raised) > LATE_MS
/**
 * A call to a sender at another site may not ring: we can't tell if they use a phone's page, which takes no
 * calls. `people.rings` tells whether a call to a unit is known to ring.
 */
const mayNotRing = ({ unit }: Alert): boolean =>
  !!unit && !!session.site && siteOf(unit) !== session.site.number && !people.rings(unit)
const terminalOffline = (a: Alert): boolean => fromTerminal(a) && link.up && !people.isOnline(a.unit)
/** Resets the map's origin of measurements, and selects the alert's marker: "a" and the alert's ID. */
function showOnMap(a: Alert) { plot.chosen = undefined; plot.selected = `a${a.id}`; go('plot') }
function write(a: Alert) { useMessages().writeTo(a.unit); go('messages') }
/** Makes the alert's group the only one that is selected for talking. */
const selectGroup = (a: Alert) => floor.select(String(a.group), true, true)
/** Closing goes through a dialog: "Close" replaces "Take", so a double click would otherwise close the alert. */
const alertToClose = ref<Alert>()
// The dialog ends with its alert, wherever that was closed. Otherwise the next alert would bring it back.
watch(() => alerts.open.some((a) => a.id === alertToClose.value?.id), (open) => { if (!open) alertToClose.value = undefined })
</script>

<template>
  <section v-if="alerts.open.length" class="alerts scroll" :aria-label="$t('alerts.title')" v-bind="holdOrderWhileInUse">
    <p v-if="realInExercise" class="marked" data-testid="answer-marked">
      <b>{{ $t('exercise.answer_marked') }}</b> <EndExercise class="small primary" />
    </p>
    <p v-if="alerts.open.length > FIT_IN_STRIP" class="marked count">
      <b>{{ $t('alerts.count', { all: alerts.open.length, untaken: untakenCount }) }}</b>
    </p>
    <LongList v-slot="{ row: a }" :rows="sortedAlerts" :by="(a) => a.id" :step="8" :height="48">
      <div class="alert" :class="[a.state, { night: a.state === 'raised' }]" :data-testid="`alert-${a.id}`" :data-state="a.state">
        <span class="icon" :class="{ pulse: a.state === 'raised' }" aria-hidden="true"><Icon name="siren" /></span>
        <b v-if="hasSender(a)" class="who">{{ nameWithSite(a.unit) }}&nbsp;<small class="num">{{ a.unit }}</small></b>
        <span v-if="a.exercise" class="chip">{{ $t('exercise.mark', { name: a.exercise }) }}</span>
        <RealMark :mark="a.exercise" />
        <span class="grow what">
          {{ $t('alerts.raised', { at: stamp(firstPress(a)) }) }} · <b>{{ span(now - firstPress(a)) }}</b>
          <b v-if="cameLate(a)" :data-testid="`alert-${a.id}-late`"> · {{ alertWords.late(stamp(a.came ?? 0)) }}</b>
          <b v-if="a.presses" :data-testid="`alert-${a.id}-presses`">
            · {{ alertWords.presses(a.presses) }} · {{ alertWords.latest(stamp(a.pressed ?? a.raised)) }}
          </b>
          <template v-if="a.group"> · {{ record.nameOf(a.group) }}</template>
          <template v-if="a.text"> · {{ a.text }}</template>
          <b v-if="terminalOffline(a)" :data-testid="`alert-${a.id}-unlinked`"> · {{ alertWords.unlinked }}</b>
          · <button
            v-if="locationText(a)" class="place" :title="$t('alerts.show_place')"
            :data-testid="`alert-${a.id}-place`" @click="showOnMap(a)"
          >{{ locationText(a) }}</button>
          <span v-else class="dim">{{ $t('alerts.no_place') }}</span>
          <span
            v-if="a.state === 'acknowledged'"
            class="acked"
          > · ✓ {{ $t('alerts.acked', { by: takerName(a), at: stamp(a.acked_at ?? 0), pos: record.nameOf(a.acked_position) }) }}
          </span>
          <span v-else-if="a.stage >= FIRST_SHOWN_STAGE" class="warn"> · {{ $t(`alerts.stage${Math.min(a.stage, LAST_SHOWN_STAGE)}`) }}</span>
          <span v-if="escalationText(a)" :data-testid="`alert-${a.id}-way`"> · {{ escalationText(a) }}</span>
        </span>
        <button v-if="a.group && record.groups.has(a.group)" @click="selectGroup(a)">{{ $t('alerts.talk') }}</button>
        <small v-if="mayNotRing(a)" class="advice">{{ $t('people.elsewhere') }}</small>
        <CallButton
          v-else-if="hasSender(a) && a.unit !== session.unit" :unit="a.unit" :on-mobile="fromPhone(a)"
          :real="!a.exercise"
        >
          {{ $t('calls.private') }}
        </CallButton>
        <button v-if="fromPhone(a) || fromTerminal(a)" :data-testid="`alert-${a.id}-write`" @click="write(a)">{{ $t('people.write') }}</button>
        <FileButton :thing="{ kind: 'alert', key: a.id }" :title="`${record.nameOf(a.unit)} ${a.text ?? ''}`" />
        <DeclareReal :alert="a" />
        <button v-if="a.state === 'raised' && mayHandle" class="primary" :data-testid="`alert-${a.id}-ack`" @click="attempt(() => alerts.ack(a))">
          {{ $t('alerts.ack', { name: session.me?.unit.name ?? session.name }) }}
        </button>
        <button v-else-if="mayHandle" class="danger" :data-testid="`alert-${a.id}-clear`" @click="alertToClose = a">{{ $t('alerts.clear') }}</button>
      </div>
    </LongList>
    <ClearDialog v-if="alertToClose" :key="alertToClose.id" :alert="alertToClose" @close="alertToClose = undefined" />
  </section>
</template>

<style scoped>
.alerts { max-height: 11.5rem; overflow: auto; }
.marked { margin: 0; padding: .15rem .8rem; background: var(--bad-bg); border-left: .5rem solid var(--bad); }
.count { position: sticky; top: 0; z-index: 1; }
.alert { display: flex; gap: .6rem; align-items: center; padding: .3rem .8rem; border-left: .5rem solid; }
.raised { background: var(--alarm); color: var(--alarm-ink); border-color: var(--alarm-dim); font-size: 1.1rem; }
.acknowledged { background: var(--wait-bg); border-color: var(--wait); }
.raised .num { color: var(--alarm-dim); } .icon { font-size: 1.4rem; } .who { font-size: 1.2rem; } .acked { color: var(--wait); }
.advice { flex: none; max-width: 11em; line-height: 1.15; }
.raised .dim { color: var(--alarm-dim); }
.raised button:not(.primary):not(.place), .raised :deep(.file), .raised :deep(.call button) { color: var(--text); }
.place { background: none; border: 0; padding: 0; min-height: 0; text-decoration: underline; text-underline-offset: .2em; }
</style>
