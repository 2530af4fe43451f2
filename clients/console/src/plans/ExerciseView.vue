<script setup lang="ts">
import { computed, ref } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { now, span, stamp } from '../ui/time'
import { all, post } from '../wire/http'
import type { Exercise, Inject } from '../wire/types'
import { keepReading } from './reading'
import { openTimeline } from '../review/open'
import ReviewSheet from './ReviewSheet.vue'
import { failure } from './words'

/** An exercise with its review. Its director also sees the scenario, but only on request: others may look on. */
const props = defineProps<{ exercise: Exercise }>()
const session = useSession()
const record = useRecord()
const injects = ref<Inject[]>([])
const revealed = ref(false)
const path = `/exercises/${props.exercise.id}`
const isDirector = computed(() => props.exercise.director === session.name && !props.exercise.ended)
async function read() { if (isDirector.value) injects.value = await all<Inject>(`${path}/injects`) }
keepReading(read)
const dueOf = (i: Inject): number => i.due ?? props.exercise.began + i.after * 1000
const change = (i: Inject, action: 'play' | 'drop') => attempt(async () => { await post(`${path}/injects/${i.n}/${action}`); await read() })
</script>

<template>
  <section class="panel col view">
    <header class="noprint">
      <h2>{{ $t('exercise.mark', { name: exercise.name }) }}</h2>
      <span class="dim">
        {{ $t('plans.directed_by', { who: record.personOf(exercise.director) }) }} ·
        {{ exercise.gateways?.length ? $t('plans.taking_part', { names: exercise.gateways.join('、') }) : $t('plans.no_gateway') }}
        <template v-if="exercise.until && !exercise.ended"> · {{ $t('plans.ends_at', { at: stamp(exercise.until) }) }}</template>
      </span>
      <button class="small" data-testid="exercise-timeline" @click="openTimeline('exercise', exercise.id)">
        {{ $t('review.open') }}
      </button>
    </header>
    <div v-if="isDirector && injects.length" class="script scroll noprint">
      <button class="small" :aria-expanded="revealed" data-testid="injects-reveal" @click="revealed = !revealed">
        {{ $t(revealed ? 'plans.hide_scenario' : 'plans.show_scenario') }}
      </button>
      <div v-for="i in revealed ? injects : []" :key="i.n" class="row" :data-testid="`inject-${i.n}`">
        <span>{{ stamp(i.at || dueOf(i)) }}</span><b>{{ i.title }}</b>
        <span class="dim grow ellipsis">{{ record.nameOf(i.from) }}：{{ i.text }}</span>
        <span v-if="i.reason" class="bad">{{ failure(i.reason) }}</span>
        <span v-else-if="i.at" class="dim">{{ $t(i.dropped ? 'plans.dropped' : 'plans.played') }}</span>
        <template v-else>
          <span>{{ $t('plans.starts_in', { time: span(dueOf(i) - now) }) }}</span>
          <button class="small" @click="change(i, 'play')">{{ $t('plans.play') }}</button>
          <button class="small" @click="change(i, 'drop')">{{ $t('plans.drop') }}</button>
        </template>
      </div>
    </div>
    <ReviewSheet :path="path" />
  </section>
</template>

<style scoped>
.view { min-height: 0; } .script { flex: none; max-height: 45%; }
.script .row { flex-wrap: nowrap; min-height: 2.2rem; border-bottom: 1px solid var(--line); white-space: nowrap; }
</style>
