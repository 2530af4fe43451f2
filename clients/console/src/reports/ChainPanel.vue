<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useDuty } from '../duty/store'
import { openTimeline } from '../review/open'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { now, span, stamp } from '../ui/time'
import { post } from '../wire/http'
import type { IncidentReports, Report, ReportChain } from '../wire/types'
import LineDialog from './LineDialog.vue'
import MergeDialog from './MergeDialog.vue'
import { doubles, dueOf, higherLevel, nextStage, prefilled, urgency } from './next'
import ReportCard from './ReportCard.vue'
import ReportEditor from './ReportEditor.vue'
import { inSequence } from './sequence'
import { useReports } from './store'
import TimesDialog from './TimesDialog.vue'
import { isCutOff, useUnarrived } from './unarrived'
import { countdown, deadlineOf, notArrived, progress, stageWord } from './words'

/** One incident's reporting: what is due with the buttons for it, then its reports. */
const props = defineProps<{ of: IncidentReports }>()
const { t } = useI18n()
const reports = useReports()
const duty = useDuty()
const incident = computed(() => props.of.incident)
/** `sent` counts the reports sent upwards, and `learned` is when this site learned of the incident. */
const chain = computed(() => props.of.chain)
const due = computed(() => chain.value && dueOf(chain.value))
const unarrived = useUnarrived()
/** A signed report that hasn't reached the parent site yet. */
const inTransit = computed(() => unarrived.of(incident.value.id))
const inTransitDue = computed(() => inTransit.value && deadlineOf(inTransit.value))
const verdictColour = computed(() => {
  const [inTransitColour, dueColour] = [inTransitDue.value, due.value].map((d) => d && urgency(d, now.value))
  const deadlineCritical = inTransitColour === 'bad' || dueColour === 'bad'
  if (inTransit.value) return isCutOff(inTransit.value) || deadlineCritical ? 'bad' : 'warn'
  // Without a deadline, show green only once it is known that every report has arrived.
  return dueColour ?? (unarrived.known ? 'good' : 'dim')
})
/** Levels 1 and 2 are the gravest. 0 means not rated. */
const isGrave = computed(() => !!incident.value.level && incident.value.level < 3)
const open = computed(() => incident.value.state === 'open')
const draft = computed(() => props.of.reports.find((r) => r.state === 'draft'))
/** Other incidents that may be the same event. */
const duplicates = computed(() => (chain.value && open.value ? doubles(chain.value, reports.active).slice(0, 2) : []))
/** A higher level shortens the deadline, so it is proposed before anybody opens the form. */
const suggestedLevel = computed(() => (open.value ? higherLevel(prefilled(props.of).counts, incident.value.level) : 0))
/** Reports that wait for somebody here come first. */
const attentionRank = (r: Report) => Number(r.state === 'draft' || (!!r.incoming && r.state !== 'received'))
const listed = computed(() => inSequence(props.of.reports).reverse().sort((a, b) => attentionRank(b) - attentionRank(a)))
/** 'phoned' records a report by telephone, 'waive' that no report is needed; 'times' schedules follow-ups. */
const dialog = ref<'phoned' | 'waive' | 'times' | 'merge'>()
const hasOtherIncidents = computed(() => reports.active.length > (chain.value ? 1 : 0))
const editing = ref<{ draft?: Report; final?: boolean }>()
const saveDialogText = (text: string) => post(`/incidents/${incident.value.id}/${dialog.value}`, { text })

/** Merges into the incident that was already reported upwards, or else into the earlier one. */
async function merge(other: ReportChain): Promise<void> {
  const [into, from] = [chain.value!, other].sort((a, b) => Number(b.sent > 0) - Number(a.sent > 0) || a.began - b.began)
  if (await ask(t('reports.merge_sure', { from: from.title, into: into.title }), t('reports.merge'))) {
    await attempt(() => post(`/incidents/${from.incident}/merge`, { into: into.incident }))
  }
}
</script>

<template>
  <section class="panel col chain" data-testid="chain">
    <div class="row">
      <h2>{{ incident.title }}</h2>
      <span class="chip" :class="{ bad: isGrave }">{{ $t(`duty.level_${incident.level ?? 0}`) }}</span>
      <span v-if="incident.exercise" class="chip">{{ $t('exercise.mark', { name: incident.exercise }) }}</span>
      <span class="dim learned">{{ incident.place }} {{ $t('reports.learned_at', { at: stamp(chain?.learned || incident.began) }) }}</span>
      <button class="small" @click="duty.shown = incident.id">{{ $t('duty.log') }}</button>
      <button class="small" @click="openTimeline('incident', incident.id)">{{ $t('review.open') }}</button>
      <template v-if="duty.writes && open">
        <button class="small" data-testid="report-times" @click="dialog = 'times'">{{ $t('reports.times') }}</button>
        <button v-if="hasOtherIncidents" class="small" @click="dialog = 'merge'">{{ $t('reports.merge_into') }}</button>
        <button v-if="due && !chain?.sent && chain?.learned" class="small" @click="dialog = 'waive'">{{ $t('reports.waive') }}</button>
      </template>
    </div>
    <div class="verdict" :class="verdictColour" data-testid="chain-due">
      <div class="grow">
        <div v-if="inTransit" class="left" data-testid="chain-unarrived"><b>{{ notArrived(inTransit) }}</b></div>
        <div v-if="inTransitDue"><b class="left">{{ countdown(inTransitDue, now) }}</b></div>
        <b v-if="due" class="left">{{ countdown(due, now) }}</b>
        <b v-else-if="!inTransit">{{ open ? progress(chain) : $t('duty.state_closed') }}</b>
        <small>
          <span v-if="inTransitDue">{{ $t('reports.written_by', { at: stamp(inTransitDue.at) }) }}</span>
          <span v-else-if="chain?.due">{{ $t('reports.written_by', { at: stamp(chain.due) }) }}</span>
          <span v-if="chain?.phoned" :class="{ bad: chain.phoned.late }">
            {{ $t('reports.phoned_at', { at: stamp(chain.phoned.at), whom: chain.phoned.whom }) }}{{ chain.phoned.late ? ` · ${$t('reports.late')}` : '' }}
          </span>
          <span v-if="chain?.waived">{{ $t('reports.waive') }}：{{ chain.waived }}</span>
          <span v-if="chain?.times">
            {{ chain.times.every ? $t('reports.every', { n: chain.times.every }) : $t('reports.daily', { at: chain.times.at?.join('、') }) }}
          </span>
          <b v-if="chain?.shift && !chain.sent" class="warn">{{ $t('reports.shifted', { span: span(Math.abs(chain.shift)) }) }}</b>
        </small>
      </div>
      <template v-if="duty.writes && !chain?.merged_into">
        <button
          v-if="open" :class="{ primary: due?.what === 'phone' || (inTransit && isCutOff(inTransit)) }"
          data-testid="report-phoned" @click="dialog = 'phoned'"
        >
          {{ $t('reports.phoned') }}
        </button>
        <template v-if="!draft">
          <button v-if="!chain?.final || open" :class="{ primary: due?.what !== 'phone' && !chain?.final }" data-testid="report-write" @click="editing = {}">
            {{ chain?.final ? $t('reports.after_final') : $t('reports.write', { stage: stageWord(nextStage(chain)) }) }}
          </button>
          <button v-if="chain?.sent && !chain.final" data-testid="report-final" @click="editing = { final: true }">
            {{ $t('reports.write', { stage: stageWord({ stage: 'final' }) }) }}
          </button>
        </template>
      </template>
    </div>
    <div v-if="suggestedLevel" class="row hint">
      <span class="grow warn">▲ {{ $t('reports.higher', { level: $t(`duty.level_${suggestedLevel}`) }) }}</span>
      <button v-if="duty.writes" class="small" data-testid="report-rate" @click="attempt(() => duty.change(incident.id, { level: suggestedLevel }))">
        {{ $t('reports.rate', { level: $t(`duty.level_${suggestedLevel}`) }) }}
      </button>
    </div>
    <div v-for="o in duplicates" :key="o.incident" class="row hint" data-testid="double">
      <span class="grow warn">▲ {{ $t('reports.double', { title: o.title, at: stamp(o.began) }) }}</span>
      <button class="small" @click="reports.chosen = o.incident">{{ $t('ui.show') }}</button>
      <button v-if="duty.writes" class="small" data-testid="double-merge" @click="merge(o)">{{ $t('reports.merge') }}</button>
    </div>
    <div class="scroll col">
      <ReportCard v-for="r in listed" :key="r.id" :report="r" @edit="editing = { draft: r }" />
      <p v-if="!listed.length" class="empty">{{ $t('reports.no_reports') }}</p>
    </div>
    <ReportEditor v-if="editing" :of="of" v-bind="editing" @close="editing = undefined" />
    <LineDialog
      v-if="dialog === 'phoned' || dialog === 'waive'" :title="$t(`reports.${dialog}`)" :label="$t(`reports.${dialog}_label`)"
      :start="dialog === 'phoned' ? reports.rules?.to : ''" :save="saveDialogText" @close="dialog = undefined"
    />
    <TimesDialog v-if="dialog === 'times'" :incident="incident.id" :times="chain?.times" @close="dialog = undefined" />
    <MergeDialog v-if="dialog === 'merge'" :incident="incident" @close="dialog = undefined" />
  </section>
</template>

<style scoped>
.learned { flex: 1 1 auto; }
.chain { min-height: 0; } .chain > :not(.scroll) { flex: none; }
.verdict { align-items: center; gap: .5rem; color: var(--text); } .left { font-size: 1.5rem; } .verdict.bad .left { color: var(--bad); }
.verdict small { display: flex; flex-wrap: wrap; gap: 0 1rem; font-size: .9rem; }
.hint { background: var(--wait-bg); border-radius: .4rem; padding: .25rem .6rem; }
</style>
