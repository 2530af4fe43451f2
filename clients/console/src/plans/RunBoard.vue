<script setup lang="ts">
import { computed, onUnmounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import SignedBy from '../signoff/SignedBy.vue'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { now, span, stamp } from '../ui/time'
import { post } from '../wire/http'
import type { PlanRun, RunStep, Step } from '../wire/types'
import { sections, tidy } from './board'
import { useStepDeliveries } from './deliveries'
import { keepReading } from './reading'
import { openTimeline } from '../review/open'
import ReviewSheet from './ReviewSheet.vue'
import StepForm from './StepForm.vue'
import StepRow from './StepRow.vue'
import { usePlans } from './store'
import { END, levels } from './levels'
import { levelName } from './words'

/** A response with each step and its state. Steps that need a dispatcher come first. */
const props = defineProps<{ run: PlanRun }>()
const { t } = useI18n()
const store = usePlans()
const record = useRecord()
const deliveries = useStepDeliveries()
const reviewing = ref(!!props.run.ended)
const adding = ref<Step>()
const steps = computed(() => store.stepsOf(props.run.id))
const parts = computed(() => sections(props.run, steps.value, deliveries.of))
const lastChange = computed(() => props.run.changes.at(-1)!)
/** The plan's roles and groups, which the form suggests as recipients. */
const ownNames = computed(() => [
  ...store.plans.get(props.run.plan)?.content.roles?.map((r) => r.name) ?? [], ...steps.value.filter((s) => s.step.kind === 'group').map((s) => s.step.title),
])
void attempt(() => store.loadRun(props.run.id))
const readDeliveries = () => deliveries.load(props.run.id, steps.value)
keepReading(readDeliveries)
/** Reload when steps change, without waiting for the next poll. Changes in quick succession share a request. */
let debounce: ReturnType<typeof setTimeout> | undefined
watch(steps, () => { clearTimeout(debounce); debounce = setTimeout(() => void readDeliveries().catch(() => undefined), 300) })
onUnmounted(() => clearTimeout(debounce))

/** Level 1 is the highest. */
const isHigher = (level: number) => level < props.run.level
function changeLabel(level: number): string {
  const direction = isHigher(level) ? 'plans.raise' : 'plans.lower'
  return t(level === END ? 'plans.end' : direction, { level: levelName(level) })
}
async function change(level: number) {
  const open = steps.value.filter((s) => s.state === 'waiting' || s.state === 'asked').length
  const text = level === END
    ? t('plans.end_ask', { n: open })
    : t(isHigher(level) ? 'plans.raise_ask' : 'plans.lower_ask', { level: levelName(level) })
  if (!await ask(text, changeLabel(level), level === END)) return
  store.chosen = { kind: 'run', id: props.run.id } // the board stays after the end
  await attempt(() => store.setLevel(props.run.id, level))
}
/** The failed step that the new one takes the place of. */
let replaced: RunStep | undefined
function compose(step: Step, instead?: RunStep) {
  adding.value = { ...step, after: undefined }
  replaced = instead
}
async function add(step: Step) {
  if (!await attempt(() => post(`/plan-runs/${props.run.id}/steps`, tidy(step)))) return
  adding.value = undefined
  if (replaced) await attempt(() => store.act(replaced!, 'skip'))
}
</script>

<template>
  <section class="panel col board" data-testid="run-board" :data-level="run.ended ? END : run.level">
    <header class="row noprint">
      <span class="level" :class="{ [`l${run.level}`]: !run.ended }">
        {{ run.ended ? $t('plans.ended') : $t('plans.response', { level: levelName(run.level) }) }}
      </span>
      <div class="grow">
        <h2>{{ run.name }} <span v-if="run.exercise" class="chip">{{ $t('exercise.mark', { name: run.exercise }) }}</span></h2>
        <small class="dim">
          {{ stamp(lastChange.at) }} {{ lastChange.by === 'system' ? '' : record.personOf(lastChange.by) }} ·
          {{ $t('plans.since', { time: span((run.ended ?? now) - run.started) }) }}
          <SignedBy :signature="lastChange.signoff" />
        </small>
      </div>
      <template v-if="store.writes && !run.ended">
        <button v-for="l in levels.filter((l) => l !== run.level)" :key="l" :data-testid="`run-level-${l}`" @click="change(l)">{{ changeLabel(l) }}</button>
        <button class="danger" data-testid="run-end" @click="change(END)">{{ $t('plans.end') }}</button>
      </template>
    </header>
    <div class="row noprint">
      <button class="small" :class="{ on: !reviewing }" @click="reviewing = false">{{ $t('plans.steps') }}</button>
      <button class="small" :class="{ on: reviewing }" data-testid="run-review" @click="reviewing = true">{{ $t('plans.review') }}</button>
      <button class="small" data-testid="run-timeline" @click="openTimeline('response', run.id)">{{ $t('review.open') }}</button>
      <span class="grow"></span>
      <button v-if="store.writes && !run.ended" class="small" data-testid="run-add" @click="compose({ level: run.level, kind: 'task', title: '' })">
        {{ $t('plans.add_step') }}
      </button>
    </div>
    <ReviewSheet v-if="reviewing" :path="`/plan-runs/${run.id}`" />
    <div v-else class="scroll grow" tabindex="0">
      <template v-for="(list, part) in parts" :key="part">
        <h3 v-if="list.length" :class="part === 'trouble' ? 'bad' : 'dim'">{{ $t(`plans.part.${part}`, { n: list.length }) }}</h3>
        <StepRow v-for="s in list" :key="s.n" :step="s" :run="run" :trouble="part === 'trouble'" @amend="compose(s.step, s)" />
      </template>
    </div>
    <Modal v-if="adding" :title="$t('plans.add_step')" wide @close="adding = undefined">
      <form id="step-form" @submit.prevent="add(adding)"><StepForm v-model="adding" :own="ownNames" /></form>
      <template #actions><button class="primary" form="step-form" data-testid="step-add">{{ $t('plans.add_now') }}</button></template>
    </Modal>
  </section>
</template>

<style scoped>
.board { min-height: 0; gap: .4rem; } header .level { font-size: 1.4rem; padding: .3rem .7rem; } h2 .chip { font-weight: 400; }
h3 { margin: .5rem 0 .2rem; }
</style>
