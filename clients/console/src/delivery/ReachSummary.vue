<script setup lang="ts">
import { computed } from 'vue'
import type { Awaited as AwaitedSite, Num, Summary } from '../wire/types'
import { meantOf } from './delivery'
import DeliverySummary from './DeliverySummary.vue'
import { inWords, reachWords } from './summary'

/** Shows the server's summary: those who aren't reached, then the counts of people and of other sites. */
const props = defineProps<{ summary: Summary; more?: number; namedAbove?: Num[] }>()
const emit = defineEmits<{ unfold: [] }>()
const unreached = computed(() => props.summary.unreached.map(inWords)
  .map((line) => (props.summary.ended ? { ...line, advice: '' } : line)))
function stageOf(s: AwaitedSite): string {
  if (s.postponed) return 'postponed'
  if (s.lacks_files) return 'awaitedFiles'
  return s.arrived ? 'awaitedPeople' : 'awaited'
}
const awaited = computed(() => (['postponed', 'awaited', 'awaitedFiles', 'awaitedPeople'] as const).map((stage) => ({
  words: reachWords.value[stage],
  sites: props.summary.awaited?.filter((s) => stageOf(s) === stage) ?? [],
})).filter((line) => line.sites.length))
</script>

<template>
  <div class="reach" data-testid="reach" :data-state="summary.state" :data-done="summary.done">
    <DeliverySummary
      :tally="summary.people" :unreached="unreached" :needs-confirmation="summary.needs_confirmation"
      :more="more" :named-above="namedAbove" @unfold="emit('unfold')"
    />
    <div v-if="meantOf(summary.sites)" class="sites">
      <small class="dim">{{ reachWords.sites }}</small><DeliverySummary :tally="summary.sites" />
    </div>
    <div v-for="line in awaited" :key="line.words" class="dim">
      <small>
        {{ line.words }}<span v-for="s in line.sites" :key="s.site" :data-awaited="s.site">{{ s.name }}</span>
      </small>
    </div>
  </div>
</template>

<style scoped>
.reach { margin: .2rem 0; } .sites { display: flex; gap: .4rem; align-items: baseline; margin-top: .2rem; } small { flex: none; }
[data-awaited] + [data-awaited]::before { content: ' · '; }
</style>
