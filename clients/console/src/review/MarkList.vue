<script setup lang="ts">
import type { TimelineMark } from '../wire/types'
import { moment } from './words'

/** The notes of a timeline. The slot has what can be done with one. */
defineProps<{ marks: TimelineMark[] }>()
const emit = defineEmits<{ go: [at: number] }>()
</script>

<template>
  <details v-if="marks.length" class="marks" data-testid="review-marks" open>
    <summary>{{ $t('review.marks', { n: marks.length }) }}</summary>
    <div class="scroll" tabindex="0">
      <div v-for="m in marks" :key="m.id" class="mark">
        <button class="link num" @click="emit('go', m.at)">{{ moment(m.at) }}</button>
        <span class="grow text">{{ m.text }} <small class="dim">{{ m.who }}</small></span>
        <slot :mark="m" />
      </div>
    </div>
  </details>
</template>

<style scoped>
.marks { padding: var(--space-1) var(--space-2); border-top: 1px solid var(--line); } .scroll { max-height: 4.6rem; }
.mark { display: flex; gap: var(--space-2); align-items: baseline; }
.text { white-space: pre-wrap; overflow-wrap: anywhere; }
</style>
