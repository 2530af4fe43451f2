<script setup lang="ts">
import { computed, onUnmounted, ref, shallowRef, watch } from 'vue'
import { useDuty } from '../duty/store'
import TableDialog from '../situation/TableDialog.vue'
import EmptyPanel from '../ui/EmptyPanel.vue'
import type { Incident } from '../wire/types'
import { attempt } from '../ui/fault'
import { now, stamp } from '../ui/time'
import { all } from '../wire/http'
import ChainPanel from './ChainPanel.vue'
import { dueOf, urgency } from './next'
import ReportEditor from './ReportEditor.vue'
import { useReports } from './store'
import { useUnarrived } from './unarrived'
import UnarrivedMark from './UnarrivedMark.vue'
import { countdown, progress } from './words'

/** Incident reports (信息报告): the incidents on the left, the most urgent first; the chosen one's chain on the right. */
const reports = useReports()
const duty = useDuty()
const unarrived = useUnarrived()
const writing = ref(false)
const showingTable = ref(false)
const past = shallowRef<Incident[]>()
const PAST = 200
const rows = computed(() => reports.active.map((c) => ({ c, due: dueOf(c), pending: unarrived.of(c.incident) })))
/** Incidents without a level and without a report, and closed ones on request. */
const others = computed(() => [...duty.open, ...(past.value ?? [])].filter((x) => !reports.active.some((c) => c.incident === x.id)))
/** Levels 1 and 2 are the gravest. 0 means not rated. */
const isGrave = (level?: number) => !!level && level < 3
/** The incidents that were asked for. A list of that length may have more. */
const wanted = ref(0)
const morePast = ref(true)
const showPast = () => attempt(async () => {
  const list = await all<Incident>(`/incidents?limit=${PAST}`, wanted.value + PAST)
  wanted.value += PAST
  morePast.value = list.length >= wanted.value
  past.value = list.filter((x) => x.state === 'closed')
})
watch(() => reports.chosen ?? reports.active[0]?.incident, (id) => { reports.chosen = id }, { immediate: true })
onUnmounted(() => { reports.reviewing = undefined })
</script>

<template>
  <div class="page reports">
    <aside class="panel col">
      <div class="row">
        <h2 class="grow">{{ $t('reports.title') }}</h2>
        <button data-testid="table-open" @click="showingTable = true">{{ $t('situation.table.open') }}</button>
        <button v-if="duty.writes" data-testid="report-new" @click="writing = true">{{ $t('reports.new') }}</button>
      </div>
      <div class="scroll col list">
        <button
          v-for="{ c, due, pending } in rows" :key="c.incident" :class="{ on: c.incident === reports.chosen }"
          :aria-current="c.incident === reports.chosen"
          :data-testid="`chain-${c.incident}`" @click="reports.chosen = c.incident"
        >
          <b class="ellipsis"><template v-if="c.exercise">{{ $t('reports.exercise') }}</template>{{ c.title }}</b>
          <span class="row">
            <small :class="isGrave(c.level) ? 'bad' : 'dim'">{{ $t(`duty.level_${c.level ?? 0}`) }}</small>
            <span v-if="c.waiting" class="chip bad">{{ $t('reports.to_receive', { n: c.waiting }) }}</span>
            <span v-if="c.draft" class="chip warn">{{ $t('reports.state_draft') }}</span>
            <UnarrivedMark v-if="pending" :report="pending" />
            <b v-if="due" :class="urgency(due, now)">{{ countdown(due, now) }}</b>
            <small v-else-if="!pending" :class="unarrived.known ? 'good' : 'dim'">{{ progress(c) }}</small>
          </span>
        </button>
        <button v-for="x in others" :key="x.id" :class="{ on: x.id === reports.chosen }" @click="reports.chosen = x.id">
          <span class="ellipsis"><template v-if="x.exercise">{{ $t('reports.exercise') }}</template>{{ x.title }}</span>
          <small class="dim">{{ $t(`duty.state_${x.state}`) }} · {{ stamp(x.began) }}</small>
        </button>
        <p v-if="!rows.length && !others.length" class="empty">{{ $t('reports.none') }}</p>
        <button v-if="morePast" class="plain small dim" @click="showPast">{{ $t('reports.past') }}</button>
      </div>
    </aside>
    <ChainPanel v-if="reports.shown" :key="reports.shown.incident.id" :of="reports.shown" />
    <EmptyPanel v-else class="panel" icon="report">{{ $t(reports.chosen ? 'ui.loading' : 'reports.how') }}</EmptyPanel>
    <ReportEditor v-if="writing" @close="writing = false" />
    <TableDialog v-if="showingTable" @close="showingTable = false" />
  </div>
</template>

<style scoped>
.reports { display: grid; grid-template: minmax(0, 1fr) / minmax(17rem, 26%) minmax(0, 1fr); }
aside { min-height: 0; } .list { gap: .35rem; } p { margin: 0; }
.list button { display: grid; grid-template-columns: minmax(0, 1fr); gap: .1rem; text-align: left; flex: none; } .list .row { gap: .1rem .5rem; }
</style>
