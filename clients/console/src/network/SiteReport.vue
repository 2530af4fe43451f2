<script setup lang="ts">
import { ref, watch } from 'vue'
import { maintains } from '../health/address'
import { attempt } from '../ui/fault'
import { useSettings } from '../ui/settings'
import { stamp } from '../ui/time'
import { get } from '../wire/http'
import type { List, NetworkSite, ProblemLine } from '../wire/types'
import { inWords } from './rows'

/** What a site reports of itself. Its problems' lines are read only when asked for, since a province has 1,400 sites. */
const { site } = defineProps<{ site: NetworkSite }>()
const settings = useSettings()
const open = ref(false)
const lines = ref<ProblemLine[]>([])
watch([open, () => site.reported], async () => {
  if (!open.value) return
  await attempt(async () => {
    lines.value = (await get<List<ProblemLine>>(`/sites/${site.site}/problems`)).items ?? []
  })
})
</script>

<template>
  <div>
    <span v-if="!open" class="warn">{{ inWords(site.problems, 'degraded', 'faults.light', 'problems.kind') }}</span>
    <small v-if="site.desk_empty && site.below" :class="site.stale ? 'dim' : 'warn'">{{ $t('network.desk_empty') }}</small>
    <small v-if="site.lacks && maintains()" class="warn" data-testid="site-lacks">{{ inWords(site.lacks, 'townships.lacks') }}</small>
    <details v-if="site.has_lines" data-testid="problem-lines" @toggle="open = ($event.target as HTMLDetailsElement).open">
      <summary>{{ $t('network.problem_lines') }}</summary>
      <small v-for="(line, i) in lines" :key="i" class="warn">
        {{ settings.locale === 'en' ? line.en : line.zh }}
        <span class="dim">{{ $t('problems.since', { at: stamp(line.since) }) }}</span>
      </small>
    </details>
    <small v-if="site.older" class="warn">{{ $t('network.older') }}</small>
    <small v-else-if="site.stale" class="dim">{{ $t('network.stale', { at: stamp(site.reported ?? 0) }) }}</small>
    <small v-else-if="site.below && !site.reported" class="dim">{{ $t('network.unreported') }}</small>
  </div>
</template>

<style scoped>summary { color: var(--accent); } small { display: block; overflow-wrap: anywhere; }</style>
