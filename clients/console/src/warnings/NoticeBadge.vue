<script setup lang="ts">
import { computed } from 'vue'
import type { Notice } from '../wire/types'
import { lifts, tint } from './own'
import RealMark from '../plans/RealMark.vue'

/** A notice's colour as a word, and the mark of an exercise. The badge is pale when the notice has ended. */
const props = defineProps<{ of: Pick<Notice, 'kind' | 'colour' | 'exercise' | 'cause'> }>()
const hasEnded = computed(() => !!props.of.cause)
const key = computed(() => {
  const isAllClear = lifts(props.of)
  return isAllClear || props.of.kind === 'call_list' ? `kind.${props.of.kind}` : `colour.${props.of.colour}`
})
</script>

<template>
  <b class="badge" :class="hasEnded ? 'tint-over' : tint(of)">{{ $t(`warnings.${key}`) }}</b>
  <b v-if="of.exercise" class="badge drill" data-testid="notice-drill">{{ $t('warnings.exercise') }}</b>
  <RealMark v-if="!hasEnded" :mark="of.exercise" />
</template>

<style scoped>
.badge { flex: none; padding: 0 .45em; border-radius: .3em; background: var(--tint); color: var(--tint-ink); white-space: nowrap; }
.drill { background: var(--drill); color: var(--drill-ink); }
</style>
