<script setup lang="ts">
import { computed, ref } from 'vue'
import { now, span } from '../ui/time'
import type { RunStep } from '../wire/types'
import AnswerDialog from './AnswerDialog.vue'
import { deadline, overdue } from './board'
import { usePlans } from './store'

/** Shows on every page the task of this person or position that is due first. */
const store = usePlans()
const first = computed(() => [...store.tasks].sort((a, b) => deadline(a)! - deadline(b)!)[0] as RunStep | undefined)
const late = computed(() => !!first.value && overdue(first.value, now.value))
const answering = ref<RunStep>()
</script>

<template>
  <div v-if="first" class="task noprint" :class="{ late }" data-testid="task-strip">
    <span v-if="first.exercise" class="chip">{{ $t('exercise.mark', { name: first.exercise }) }}</span>
    <b>{{ $t('plans.your_task', { title: first.step.title }) }}</b>
    <span class="grow ellipsis">{{ first.step.text }}</span>
    <span v-if="store.tasks.length > 1">{{ $t('plans.more_tasks', { n: store.tasks.length - 1 }) }}</span>
    <b>{{ $t(late ? 'plans.late_by' : 'plans.left', { time: span(Math.abs(deadline(first)! - now)) }) }}</b>
    <button class="small primary" data-testid="task-answer" @click="answering = first">{{ $t('plans.report_done') }}</button>
  </div>
  <AnswerDialog v-if="answering" :step="answering" @close="answering = undefined" />
</template>

<style scoped>
.task {
  display: flex; gap: .6rem; align-items: center; padding: .15rem .8rem; background: var(--wait-bg); border-left: .5rem solid var(--wait);
  white-space: nowrap;
}
.late { background: var(--bad-bg); border-color: var(--bad); }
</style>
