<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { peerWordsOf } from '../gateways/why'
import TechnicalDetail from '../ui/TechnicalDetail.vue'
import { stamp } from '../ui/time'
import type { ReachTest } from '../wire/types'

/** One test. It is green only if the other end has answered. */
const props = defineProps<{ test: ReachTest }>()
const { t, te } = useI18n()
const step = computed((): string => {
  const x = props.test
  return x.arrived ? 'arrived' : x.outcome ?? (x.began ? 'running' : 'waiting')
})
const levels: Record<string, string> = {
  arrived: 'good', confirmed: 'good', failed: 'bad', postponed: 'bad', no_answer: 'bad', busy: 'bad',
}
const why = computed(() => {
  const { reason, detail } = props.test
  const key = [`reachability.why.${reason}`, `warnings.failure.${reason}`, `reason.${reason}`].find((k) => te(k))
  return [key && t(key), peerWordsOf(detail)].filter(Boolean).join(' ')
})
</script>

<template>
  <div>
    <span :class="levels[step] ?? 'warn'">{{ $t(`reachability.step.${step}`) }} {{ why }}</span>
    <small class="dim">
      {{ test.via && test.means === 'call' ? $t(`warnings.via.${test.via}`) : test.via }}
      {{ stamp(test.began ?? test.at) }}
    </small>
    <TechnicalDetail v-if="!why || test.means === 'text'" class="dim" :text="test.detail" />
  </div>
</template>

<style scoped>small { margin-left: .4rem; }</style>
