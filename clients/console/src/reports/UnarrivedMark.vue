<script setup lang="ts">
import { computed } from 'vue'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { now } from '../ui/time'
import { urgency } from './next'
import type { Unarrived } from './unarrived'
import { countdown, deadlineOf } from './words'

/** The state of a report that hasn't reached the parent site, with its deadline. */
const props = defineProps<{ report: Unarrived }>()
const due = computed(() => deadlineOf(props.report))
</script>

<template>
  <DeliveryMark :state="report.delivery?.state ?? 'waiting'" />
  <b v-if="due" :class="urgency(due, now)">{{ countdown(due, now) }}</b>
</template>
