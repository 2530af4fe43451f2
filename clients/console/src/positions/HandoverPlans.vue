<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnfinished, overdue } from '../plans/board'
import { usePlans } from '../plans/store'
import { levelName } from '../plans/words'
import { useRecord } from '../record/store'
import { nameWithSite } from '../sites/person'
import { now, stamp } from '../ui/time'
import type { RunStep } from '../wire/types'
import HandoverPart from './HandoverPart.vue'

/** The hand-over's running plans with their unfinished steps, and the conferences that are being held. */
const { t } = useI18n()
const [plans, record] = [usePlans(), useRecord()]
const runs = computed(() => plans.running.map((run) => ({ ...run, unfinished: plans.stepsOf(run.id).filter(isUnfinished) })))
const conferences = computed(() => [...record.conferences.values()].filter((c) => !c.end))

function progress(s: RunStep): string {
  if (s.state === 'waiting') return t('handover.step_due', { at: stamp(s.due) })
  const owing = s.state === 'asked' ? (s.result.asked ?? []).filter((a) => !a.answered) : []
  const state = t(overdue(s, now.value) ? 'plans.overdue' : `plans.state.${s.state}`)
  return [state, owing.map((a) => nameWithSite(a.number, a.name)).join('、')].filter(Boolean).join(' · ')
}
</script>

<template>
  <HandoverPart
    v-if="runs.length" v-slot="{ row: run }" icon="siren" level="bad" :rows="runs" none=""
    :title="$t('handover.plans', { n: runs.length })" data-testid="handover-plans"
  >
    {{ run.name }} · {{ $t('plans.response', { level: levelName(run.level) }) }} · {{ stamp(run.started) }}
    <ul>
      <li v-for="s in run.unfinished" :key="s.n" :class="{ bad: overdue(s, now) }">
        {{ s.step.title }} · {{ progress(s) }}
      </li>
    </ul>
  </HandoverPart>
  <HandoverPart
    v-if="conferences.length" v-slot="{ row: c }" icon="phone" :rows="conferences" none=""
    :title="$t('handover.conferences', { n: conferences.length })" data-testid="handover-conferences"
  >
    {{ c.name }} · {{ record.personOf(c.by) }} {{ stamp(c.start) }}
  </HandoverPart>
</template>
