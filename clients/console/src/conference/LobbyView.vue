<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useCallRecordings } from '../calls/recordings'
import BurstRow from '../journal/BurstRow.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import EmptyPanel from '../ui/EmptyPanel.vue'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import LongList from '../ui/LongList.vue'
import { now, span, stamp } from '../ui/time'
import type { Burst } from '../wire/types'
import MinutesList from './MinutesList.vue'
import OpenDialog from './OpenDialog.vue'
import { isThere } from './rules'
import { useConference } from './store'

/** The running conferences (`conference.held`), and the records of past ones. */
const conference = useConference()
const record = useRecord()
const session = useSession()
const opening = ref(false)
const bursts = ref<Burst[]>([])
const past = computed(() => conference.all.filter((c) => c.end))
const selectedPast = computed(() => (conference.current?.end ? conference.current : undefined))
watch(selectedPast, async (c) => {
  bursts.value = []
  if (!c) return
  const filter = { group: c.group, from: c.start, to: c.end, limit: 1000 }
  const recorded = await record.loadBursts(filter, Infinity).catch(() => [])
  bursts.value = recorded.sort((a, b) => a.start - b.start)
}, { immediate: true })
const period = computed(() => selectedPast.value && { from: selectedPast.value.start, to: selectedPast.value.end! })
const recordings = useCallRecordings(() => period.value)
/** The people who came. A stay lasts from an arrival to the next departure. */
const people = computed(() => (selectedPast.value ? conference.attendees(selectedPast.value).filter((a) => a.stays.length) : []))
const print = () => window.print()
const countPresent = (id: string) => [...record.attendees.values()].filter((a) => a.conference === id && isThere(a)).length
</script>

<template>
  <div class="page two">
    <section class="panel col noprint">
      <div class="row">
        <h2 class="grow">{{ $t('conference.held') }}</h2>
        <button v-if="session.has('patch')" class="primary" data-testid="conference-open" @click="opening = true">{{ $t('conference.open') }}</button>
      </div>
      <p v-if="!conference.held.length" class="dim">{{ $t('conference.none_held') }}</p>
      <article v-for="c in conference.held" :key="c.id" class="one" :class="{ called: conference.calling.includes(c) }" :data-testid="`conference-${c.id}`">
        <div class="grow">
          <b>{{ c.name }}</b>
          <small>
            {{ c.chair
              ? $t('conference.chair_is', { name: record.nameOf(c.chair) })
              : $t('conference.no_chair') }} · {{ $t('conference.there', { n: countPresent(c.id) }) }} ·
            {{ $t('conference.since', { t: span(now - c.start) }) }}
          </small>
        </div>
        <button class="primary" data-testid="conference-join" @click="attempt(() => conference.enter(c))">{{ $t('conference.join') }}</button>
      </article>
      <h2>{{ $t('conference.past') }}</h2>
      <p v-if="!past.length" class="dim">{{ $t('conference.none_past') }}</p>
      <div class="scroll">
        <button v-for="c in past" :key="c.id" class="one plain" :class="{ on: selectedPast?.id === c.id }" @click="conference.show(c)">
          <span class="grow">
            <b>{{ c.name }}</b>
            <small>{{ stamp(c.start) }} · {{ $t('conference.lasted', { t: span((c.end ?? c.start) - c.start) }) }} · {{ record.personOf(c.by) }}</small>
          </span>
        </button>
      </div>
    </section>
    <section v-if="selectedPast" class="panel col">
      <div class="row">
        <h2 class="grow">{{ selectedPast.name }} <small class="dim">{{ stamp(selectedPast.start) }}</small></h2>
        <button
          v-for="r in recordings.of(String(selectedPast.group))" :key="r.source" class="small noprint"
          data-testid="conference-recorded-video" @click="recordings.play(r, period!)"
        >
          {{ $t('calls.recorded_video') }} · {{ r.name }}
        </button>
        <button class="small noprint" data-testid="conference-print" @click="print"><Icon name="print" /> {{ $t('conference.print') }}</button>
      </div>
      <p class="dim">{{ people.map((a) => a.name).join('、') }}</p>
      <MinutesList :conference="selectedPast" class="half" />
      <h3 class="noprint">{{ $t('conference.recording') }}</h3>
      <div class="scroll half noprint">
        <LongList v-slot="{ row: b }" :rows="bursts" :by="(b) => b.id" :step="8"><BurstRow :burst="b" compact :next="undefined" /></LongList>
      </div>
    </section>
    <EmptyPanel v-else class="panel" icon="people">{{ $t('conference.look') }}</EmptyPanel>
    <OpenDialog v-if="opening" @close="opening = false" />
  </div>
</template>

<style scoped>
.two { display: grid; grid-template-columns: minmax(24rem, 2fr) 3fr; grid-template-rows: minmax(0, 1fr); } .two > section { min-height: 0; }
.one {
  display: flex; align-items: center; gap: .6rem; width: 100%; text-align: left; padding: .5rem .7rem; border: 1px solid var(--line); border-radius: .4rem;
}
.one small { display: block; color: var(--dim); } .one.called { border-color: var(--wait); background: var(--wait-bg); }
.one.plain { border-color: transparent; } .one.on { background: var(--on); }
.half { flex: 1; min-height: 0; overflow: auto; }
</style>
