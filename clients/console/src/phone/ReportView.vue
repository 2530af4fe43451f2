<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { clock, day } from '../ui/time'
import type { DeliveryState, ID, Report } from '../wire/types'
import BoxItem from './BoxItem.vue'
import { useOutbox } from './outbox/store'
import { deliveryOf } from './progress'
import ReportForm from './ReportForm.vue'
import { useReporting } from './reporting'
import { words } from './words'

/** Shows the delivery state of this phone's recent incident reports, and a button for each kind of new report. */
const reporting = useReporting()
const outbox = useOutbox()
onMounted(reporting.refresh)
/** Few incidents are listed at first, so that the buttons for a new report stay in sight. */
const COLLAPSED_COUNT = 2
const expanded = ref(false)
const waiting = computed(() => outbox.written.filter((i) => i.task.kind === 'report' || i.task.kind === 'report_photo'))
/** The latest report of each incident, including queued ones: follow-ups can be written offline. */
const allThreads = computed(() => {
  const queued = waiting.value
    .flatMap((i) => (i.task.kind === 'report' ? [{ ...i.task, id: i.id, at: i.at, state: deliveryOf(i) }] : []))
    .sort((a, b) => b.at - a.at)
  const latest = new Map<ID, {
    id: ID; thread: ID; stage: string; form: Report['form']; report?: Report; state?: DeliveryState
  }>()
  for (const r of queued) if (!latest.has(r.thread)) latest.set(r.thread, r)
  for (const r of reporting.sent) {
    if (r.thread && !latest.has(r.thread)) latest.set(r.thread, { id: r.id, stage: r.stage, form: r.form, thread: r.thread, report: r })
  }
  return [...latest.values()]
})
const threads = computed(() => (expanded.value ? allThreads.value : allThreads.value.slice(0, COLLAPSED_COUNT)))
const waitingPhotos = (report: ID) => waiting.value
  .filter((i) => i.task.kind === 'report_photo' && i.task.report === report && i.state !== 'refused').length
const when = (ms: number) => `${day(ms).slice(5)} ${clock(ms).slice(0, 5)}`
</script>

<template>
  <ReportForm v-if="reporting.draft.kind" />
  <div v-else class="reporting">
    <p v-if="reporting.full" class="bad" role="alert">{{ words.report.photos_lost }}</p>
    <BoxItem v-for="i in waiting.filter((x) => x.state === 'refused')" :key="i.id" :item="i" />
    <div v-for="x in threads" :key="x.thread" class="sent" data-testid="report-sent">
      <p>
        <b>{{ x.report?.exercise ? words.report.exercise : '' }}{{ x.form.title }}</b>
        <small v-if="x.report" :class="x.report.receipt ? 'good' : 'warn'">
          {{ words.form.stage[x.stage] }} {{ when(x.report.at) }} ·
          {{ x.report.receipt ? words.report.received(x.report.receipt.name) : words.report.arrived }}
        </small>
        <small v-else>{{ words.form.stage[x.stage] }} <DeliveryMark :state="x.state ?? 'waiting'" /></small>
        <small v-if="x.state === 'sent'" class="warn">{{ words.box.held }}</small>
        <small v-if="waitingPhotos(x.id)" class="warn">{{ words.report.photos_wait(waitingPhotos(x.id)) }}</small>
        {{ x.report?.receipt?.note }}
      </p>
      <button v-if="x.stage !== 'final'" data-testid="report-follow" @click="reporting.follow(x.thread, x.form)">{{ words.form.stage.follow_up }}</button>
    </div>
    <button v-if="threads.length < allThreads.length" @click="expanded = true">{{ words.report.earlier }}</button>
    <h2>{{ words.report.choose }}</h2>
    <div class="choice">
      <button v-for="k in reporting.kinds" :key="k.code" :data-testid="`kind-${k.code}`" @click="reporting.draft.kind = k.code">
        {{ words.form.kind[k.code] ?? k.name }}
      </button>
    </div>
  </div>
</template>
