<script setup lang="ts">
import { computed } from 'vue'
import { marked } from '../plans/marked'
import { now } from '../ui/time'
import { dueOf, urgency } from './next'
import { useReports } from './store'
import { useUnarrived } from './unarrived'
import { countdown } from './words'

/** The reports that wait and the next deadline, in the strip of incidents on every page. */
const reports = useReports()
const unarrived = useUnarrived()
/** `reports.pressing` is the incident with the most pressing deadline, if one is near. */
const due = computed(() => reports.pressing && dueOf(reports.pressing))
</script>

<template>
  <button
    v-if="unarrived.cutOff.length" class="small danger" data-testid="reports-unarrived"
    @click="reports.open(unarrived.cutOff[0].incident)"
  >
    {{ $t('reports.cut_off', { n: unarrived.cutOff.length }) }}
  </button>
  <button v-if="reports.waiting" class="small danger" data-testid="reports-waiting" @click="reports.open(reports.active[0].incident)">
    {{ $t('reports.waiting', { n: reports.waiting }) }}
  </button>
  <button
    v-if="due" class="small" :class="urgency(due, now) === 'bad' ? 'danger' : 'warn'" :title="reports.pressing.title" data-testid="reports-due"
    @click="reports.open(reports.pressing.incident)"
  >
    {{ marked(reports.pressing, countdown(due, now)) }}
  </button>
</template>

<style scoped>button { flex: none; }</style>
