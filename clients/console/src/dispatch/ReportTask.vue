<script setup lang="ts">
import { computed } from 'vue'
import { markedTitle } from '../plans/marked'
import { dueOf, urgency } from '../reports/next'
import { useReports } from '../reports/store'
import { countdown } from '../reports/words'
import Icon from '../ui/Icon.vue'
import { now } from '../ui/time'
import type { ReportChain } from '../wire/types'

/** An incident whose report is due, or waits to be taken over. */
const props = defineProps<{ chain: ReportChain }>()
const emit = defineEmits<{ open: [] }>()
const reports = useReports()
const due = computed(() => dueOf(props.chain))
</script>

<template>
  <article class="panel" :data-testid="`task-${chain.incident}`">
    <div class="row">
      <Icon name="report" /><b class="grow">{{ markedTitle(chain) }}</b>
      <button class="small" @click="reports.chosen = chain.incident; emit('open')">{{ $t('tasks.handle') }}</button>
    </div>
    <small class="row">
      <b v-if="chain.waiting" class="bad">{{ $t('reports.waiting', { n: chain.waiting }) }}</b>
      <b v-if="due" :class="urgency(due, now)">{{ countdown(due, now) }}</b>
    </small>
  </article>
</template>

<style scoped>article { padding: var(--space-2); border-left: .3rem solid var(--wait); }</style>
