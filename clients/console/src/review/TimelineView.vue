<script setup lang="ts">
import { computed, onBeforeUnmount, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useMap } from '../map/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt, explain } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { del, get, send } from '../wire/http'
import type { TimelineFigures, TimelineMark, TimelineOverview } from '../wire/types'
import ExportDialog from './ExportDialog.vue'
import GapNotice from './GapNotice.vue'
import MarkForm from './MarkForm.vue'
import MarkList from './MarkList.vue'
import { usePlayer } from './player/player'
import TimelinePlayer from './player/TimelinePlayer.vue'
import ReviewReport from './ReviewReport.vue'
import { serverSource } from './server'
import SharesTable from './SharesTable.vue'
import SpanDialog from './SpanDialog.vue'
import { moment } from './words'

/** One timeline at the desk. The slot chooses another. */
const props = defineProps<{ first: TimelineOverview }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const [map, session] = [useMap(), useSession()]
map.follow()
const overview = shallowRef(props.first)
const { id } = props.first.timeline
const path = `/timelines/${id}`
const player = usePlayer(serverSource(id), () => overview.value, props.first.exercise ? 'exercise' : '')
player.goToFirstRow()
const tab = ref<'timeline' | 'report' | 'shares'>('timeline')
const tabs = computed(() =>
  ['timeline' as const, 'report' as const, ...overview.value.below.length ? ['shares' as const] : []])
const dialog = ref<'span' | 'export'>()

const read = async () => { overview.value = await get<TimelineOverview>(path) }
const reread = () => attempt(read)
async function refresh(): Promise<void> {
  if (await reread()) player.reload()
  if (tab.value === 'report') void count()
}
/** Each part that arrives from a site below, and each correction of a clock, changes the items. */
const arrived = computed(() => overview.value.below.map((s) => `${s.came} ${s.ahead} ${s.state === 'complete'}`).join())
watch(arrived, () => { player.reload(); if (tab.value === 'report') void count() })
const POLL_MS = 2000
const poll = setInterval(() => {
  const waits = overview.value.below.some((s) => ['asked', 'packing', 'arriving'].includes(s.state))
  if (waits) void read().catch(() => undefined) // the top bar tells of a lost link
}, POLL_MS)
onBeforeUnmount(() => clearInterval(poll))

/** The figures stay with the overview of their time, so that the report's span and gaps are theirs. */
const report = shallowRef<{ overview: TimelineOverview; figures: TimelineFigures }>()
const reportFailure = ref('')
const FIGURES_TIMEOUT_MS = 10 * 60e3
async function count(): Promise<void> {
  report.value = undefined
  reportFailure.value = ''
  try {
    await read()
    const then = overview.value
    const answer = await send('GET', `${path}/figures`, undefined, {}, FIGURES_TIMEOUT_MS)
    report.value = { overview: then, figures: await answer.json() as TimelineFigures }
  } catch (err) { reportFailure.value = explain(err) }
}
watch(tab, (now) => { player.playing.value = false; if (now === 'report') void count() })

const unmark = (m: TimelineMark) => attempt(async () => {
  if (await ask(t('review.unmark_ask', { text: m.text }), t('review.delete'), true)) await del(`${path}/marks/${m.id}`)
  await read()
})
const remove = () => attempt(async () => {
  if (!await ask(t('review.delete_ask', { title: overview.value.timeline.title }), t('review.delete'), true)) return
  await del(path)
  emit('changed')
})
const print = () => { window.print() }
</script>

<template>
  <div class="row noprint">
    <slot />
    <span class="segments">
      <button
        v-for="name in tabs" :key="name" :class="{ on: tab === name }" :aria-pressed="tab === name"
        :data-testid="`review-tab-${name}`" @click="tab = name"
      >{{ $t(`review.tab.${name}`) }}</button>
    </span>
    <small v-if="overview.goes_on" class="dim">{{ $t('review.until', { at: moment(overview.to) }) }}</small>
    <button class="small" data-testid="review-refresh" @click="refresh">{{ $t('review.refresh') }}</button>
    <span class="grow"></span>
    <button v-if="tab === 'report'" class="small" :disabled="!report" @click="print">
      <Icon name="print" /> {{ $t('ui.print') }}
    </button>
    <button v-if="session.has('export')" class="small" data-testid="review-export" @click="dialog = 'export'">
      <Icon name="down" /> {{ $t('review.export') }}
    </button>
    <button class="small" @click="dialog = 'span'">{{ $t('review.change') }}</button>
    <button v-if="session.has('patch') || overview.timeline.by === session.name" class="small plain" @click="remove">
      {{ $t('review.delete') }}
    </button>
  </div>
  <GapNotice v-if="tab !== 'report'" :overview="overview" />
  <TimelinePlayer v-if="tab === 'timeline'" :player="player" :overview="overview" :ground="map.ground">
    <MarkList v-slot="{ mark }" :marks="overview.marks" @go="player.seek">
      <button v-if="mark.by === session.name" class="link dim" @click="unmark(mark)">{{ $t('review.delete') }}</button>
    </MarkList>
    <MarkForm :timeline="id" :player="player" @added="reread" />
  </TimelinePlayer>
  <SharesTable v-else-if="tab === 'shares'" :overview="overview" @changed="reread" />
  <div v-else class="panel scroll grow" tabindex="0">
    <ReviewReport v-if="report" v-bind="report" />
    <p v-else class="empty" :class="{ bad: reportFailure }">{{ reportFailure || $t('review.counting') }}</p>
  </div>
  <ExportDialog v-if="dialog === 'export'" :overview="overview" @close="dialog = undefined" />
  <SpanDialog
    v-if="dialog === 'span'" :timeline="overview.timeline" @close="dialog = undefined"
    @saved="dialog = undefined; refresh(); emit('changed')"
  />
</template>

<style scoped>@media print { .panel { border: 0; padding: 0; } }</style>
