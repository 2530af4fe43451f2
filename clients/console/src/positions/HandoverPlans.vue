<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { overdue, sections } from '../plans/board'
import { useStepDeliveries } from '../plans/deliveries'
import { usePlans } from '../plans/store'
import { levelName } from '../plans/words'
import { useRecord } from '../record/store'
import { nameWithSite } from '../sites/person'
import { now, stamp } from '../ui/time'
import type { RunStep } from '../wire/types'
import HandoverPart from './HandoverPart.vue'

/** The hand-over's running plans with their unfinished steps, and the conferences that are being held. */
const { t } = useI18n()
const [plans, deliveries, record] = [usePlans(), useStepDeliveries(), useRecord()]
const runs = computed(() => plans.running.map((run) => {
  const { trouble, open } = sections(run, plans.stepsOf(run.id), now.value, deliveries.of)
  return { ...run, unfinished: [...trouble, ...open] }
}))
const conferences = computed(() => [...record.conferences.values()].filter((c) => !c.end))

function progress(s: RunStep): string {
  if (s.state === 'waiting') return t('handover.step_due', { at: stamp(s.due) })
  const owing = s.state === 'asked' ? (s.result.asked ?? []).filter((a) => !a.answered) : []
  const stateName = s.state === 'done' ? '' : t(`plans.state.${s.state}`)
  const state = overdue(s, now.value) ? t('plans.overdue') : stateName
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
      <li v-for="s in run.unfinished" :key="s.n" :class="{ bad: overdue(s, now) || s.state === 'failed' }">
        {{ s.step.title }} <template v-if="progress(s)">· {{ progress(s) }}</template>
        <DeliveryMark v-if="deliveries.of(s)?.state === 'unreachable'" state="unreachable" />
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
