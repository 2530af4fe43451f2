<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useConference } from '../conference/store'
import ReachSummary from '../delivery/ReachSummary.vue'
import { useMessages } from '../messages/store'
import { useRecord } from '../record/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { clock, now, span, stamp } from '../ui/time'
import { go } from '../ui/view'
import Picture from '../video/Picture.vue'
import { useWarnings } from '../warnings/store'
import type { Asked, PlanRun, RunStep } from '../wire/types'
import AnswerDialog from './AnswerDialog.vue'
import { deadline, overdue, repeatable } from './board'
import { useStepDeliveries } from './deliveries'
import NoticeTally from './NoticeTally.vue'
import { usePlans } from './store'
import { failure, levelName } from './words'

/**
 * One step on a run's board: its state, whom it has reached, and the dispatcher's actions. A step in state
 * 'asked' waits for answers. `trouble`: it needs a dispatcher. `store.writes`: the user may act on steps.
 */
const props = defineProps<{ step: RunStep; run: PlanRun; trouble?: boolean }>()
defineEmits<{ amend: [] }>()
const { t } = useI18n()
const store = usePlans()
const record = useRecord()
const conference = useConference()
const messages = useMessages()
const warnings = useWarnings()
const deliveries = useStepDeliveries()
/** The person whose answer the dispatcher is entering. */
const answering = ref<Asked>()
/** `props.step` is the step's state in this run, and `props.step.step` its definition in the plan. */
const kind = computed(() => props.step.step.kind)
/** `result.objects` holds IDs, by the step's kind: of its message, conference, notice or cameras. */
const result = computed(() => props.step.result)
const canRepeat = computed(() => repeatable(props.step, props.run, store.stepsOf(props.run.id)))
const late = computed(() => overdue(props.step, now.value))
const msLeft = computed(() => (deadline(props.step) ?? 0) - now.value)
const assignees = computed(() => (kind.value === 'task' ? result.value.asked ?? [] : []))
const answered = computed(() => assignees.value.filter((a) => a.answered))
const unanswered = computed(() => (props.step.state === 'asked' ? assignees.value.filter((a) => !a.answered) : []))
const liveConference = computed(() => {
  const c = record.conferences.get(result.value.objects?.[0] ?? '')
  return c?.end ? undefined : c
})
const message = computed(() => (kind.value === 'message' ? record.messages.get(result.value.objects?.[0] ?? '') : undefined))
const notice = computed(() => (kind.value === 'call' || kind.value === 'warning' ? result.value.objects?.[0] : result.value.notice))
const cameras = computed(() => (kind.value === 'cameras' && props.step.state === 'done' && !props.step.closed ? result.value.objects ?? [] : []))
const stateSymbols = { waiting: '○', running: '◔', asked: '◑', done: '✔', failed: '✖', skipped: '–', cancelled: '–' }
/** Whom the step has reached. `ended` says why its warning has ended, if it has. */
const delivery = computed(() => (props.step.state === 'failed' ? null : deliveries.of(props.step)))
/** The step has run, but not every recipient has acknowledged it. */
const awaitsRecipients = computed(() => props.step.state === 'done' && !deliveries.complete(props.step))
const verdict = computed(() => {
  const { state } = props.step
  if (state === 'asked' && kind.value === 'warning') return { sign: '○', word: 'signoff.step', colour: 'warn' }
  if (delivery.value?.ended) return { sign: '–', word: `plans.warning_${delivery.value.ended}`, colour: 'dim' }
  if (late.value) return { sign: '✖', word: 'plans.overdue', colour: 'bad' }
  if (awaitsRecipients.value && delivery.value?.state === 'unreachable') return { sign: '✖', word: 'plans.unreached', colour: 'bad' }
  if (awaitsRecipients.value) return { sign: '◑', word: 'plans.begun', colour: 'warn' }
  const colour = { done: 'good', asked: 'warn', failed: 'bad' }[state as string] ?? 'dim'
  return { sign: stateSymbols[state], word: `plans.state.${state}`, colour }
})

const act = (action: 'skip' | 'repeat') => attempt(() => store.act(props.step, action))
/** Asks first, because repeating a successful step calls or wakes people again. */
async function repeat() { if (await ask(t('plans.repeat_ask', { title: props.step.step.title }), t('plans.repeat'))) await act('repeat') }
async function joinConference() { if (await attempt(() => conference.enter(liveConference.value!))) go('conference') }
function openMessage() { messages.open(message.value!.to[0]); go('messages') }
/** The call board has only the lists that are still being called. */
const onCallBoard = (id: string) => kind.value !== 'warning' && warnings.open.some((n) => n.id === id)
const openNotice = (id: string) => attempt(() => warnings.show(id, onCallBoard(id) ? 'callboard' : 'warnings'))
</script>

<template>
  <article :class="{ trouble }" :data-testid="`step-${step.n}`" :data-state="step.state">
    <b :class="verdict.colour" data-testid="step-verdict">{{ verdict.sign }} {{ $t(verdict.word) }}</b>
    <div>
      <b>{{ step.step.title }}</b>
      <small class="dim">
        {{ ' ' }}{{ levelName(step.step.level) }} · {{ $t(`plans.kind.${kind}`) }}<template v-if="step.step.to"> · {{ step.step.to.join('、') }}</template>
        <template v-if="step.repeats"> · {{ $t('plans.repeated') }}</template><template v-else-if="step.added"> · {{ $t('plans.added') }}</template>
      </small>
      <div v-if="result.reason" class="bad">{{ failure(result.reason, result.detail) }}</div>
      <small v-if="delivery && step.state === 'cancelled'" class="warn">{{ $t('plans.not_told') }}</small>
      <ReachSummary v-if="delivery" :summary="delivery.ended ? { ...delivery, unreached: [] } : delivery" />
      <div v-else-if="result.missing?.length" class="warn">⚠ {{ $t('plans.missed', { names: result.missing.join('、') }) }}</div>
      <NoticeTally v-if="notice && !delivery?.ended" :notice="notice" />
      <div v-if="unanswered.length" class="row people">
        <span class="dim">{{ $t('plans.unanswered', { n: unanswered.length }) }}</span>
        <button v-for="a in unanswered" :key="a.number" class="small" :disabled="!store.writes" :data-testid="`answer-${a.number}`" @click="answering = a">
          ☐ {{ a.name }}
        </button>
      </div>
      <details v-if="answered.length" class="dim">
        <summary>{{ $t('plans.answered', { n: answered.length, all: assignees.length }) }}</summary>
        <div v-for="a in answered" :key="a.number">✔ {{ a.name }} {{ clock(a.answered!) }} {{ a.text }}</div>
      </details>
      <div v-if="cameras.length" class="cameras"><div v-for="id in cameras" :key="id"><Picture :source="id" /></div></div>
    </div>
    <span class="time" :class="late ? 'bad' : 'dim'">
      <template v-if="step.state === 'asked' && step.step.within">
        {{ $t(late ? 'plans.late_by' : 'plans.left', { time: span(Math.abs(msLeft)) }) }}
      </template>
      <template v-else-if="step.state === 'waiting' && step.due > now">{{ $t('plans.starts_in', { time: span(step.due - now) }) }}</template>
      <template v-else-if="step.ended">{{ record.personOf(step.ended_by) }} {{ stamp(step.ended) }}</template>
    </span>
    <div class="row deeds">
      <button v-if="liveConference" class="small primary" @click="joinConference">{{ $t('conference.join') }}</button>
      <button v-if="message" class="small" @click="openMessage">{{ $t('ui.show') }}</button>
      <button v-if="notice && warnings.reads" class="small" data-testid="step-notice" @click="openNotice(notice)">
        {{ $t(result.notice ? 'plans.calls' : 'ui.show') }}
      </button>
      <template v-if="store.writes">
        <template v-if="step.state === 'failed' && canRepeat">
          <button class="small primary" data-testid="step-retry" @click="act('repeat')">{{ $t('plans.retry') }}</button>
          <button v-if="!run.ended" class="small" data-testid="step-amend" @click="$emit('amend')">{{ $t('plans.amend') }}</button>
        </template>
        <button v-else-if="step.state !== 'asked' && canRepeat" class="small" data-testid="step-repeat" @click="repeat">{{ $t('plans.repeat') }}</button>
        <button
          v-if="(trouble && step.state === 'failed') || step.state === 'waiting' || step.state === 'asked'"
          class="small" data-testid="step-skip" @click="act('skip')"
        >
          {{ $t('plans.skip') }}
        </button>
      </template>
    </div>
    <AnswerDialog v-if="answering" :step="step" :who="answering" @close="answering = undefined" />
  </article>
</template>

<style scoped>
article {
  display: grid; grid-template-columns: 7.5rem minmax(0, 1fr) auto minmax(8rem, auto); gap: .6rem; align-items: baseline; padding: .3rem .7rem;
  border-top: 1px solid var(--line);
}
.trouble { box-shadow: inset .25rem 0 var(--bad); background: var(--raised); }
.time { white-space: nowrap; } .deeds { justify-content: flex-end; flex-wrap: nowrap; gap: .3rem; }
summary { cursor: pointer; width: fit-content; } .people { gap: .3rem; margin-top: .2rem; }
.cameras { display: grid; grid-template-columns: repeat(auto-fill, 15rem); gap: .3rem; margin-top: .3rem; }
.cameras > div { height: calc(15rem * 9 / 16); }
</style>
