<script setup lang="ts">
import { computed } from 'vue'
import type { TimelineOverview } from '../wire/types'
import { gapLines } from './words'

/** Names what a timeline lacks, so that nobody takes a gap for a quiet time. */
const props = defineProps<{ overview: TimelineOverview }>()
const lines = computed(() => gapLines(props.overview))
</script>

<template>
  <details v-if="lines.length" class="gaps warn noprint" data-testid="review-gaps">
    <summary class="ellipsis">{{ $t('review.gaps', { n: lines.length }) }}：{{ lines[0] }}</summary>
    <ul class="scroll" tabindex="0"><li v-for="line in lines" :key="line">{{ line }}</li></ul>
  </details>
</template>

<style scoped>
.gaps { flex: none; padding: .2rem var(--space-3); border-radius: var(--round); background: var(--wait-bg); }
summary { cursor: pointer; } ul { max-height: 8rem; margin: .2rem 0; }
</style>
