<script setup lang="ts">
import { computed } from 'vue'
import { inBook } from '../record/find'
import type { ImportCandidate, ImportQuestion } from '../wire/types'
import { useImports } from './store'

/** Asks whom a row means. Nothing is chosen in advance. */
const props = defineProps<{ question: ImportQuestion }>()
const imports = useImports()
const answer = computed({
  get: () => imports.answers[props.question.id] ?? props.question.answer,
  set: (chosen: string) => { imports.answers[props.question.id] = chosen },
})
const describe = (c: ImportCandidate) =>
  [c.name, c.org, c.duty, ...c.mobiles ?? [], !inBook(c.number) && c.number].filter(Boolean).join(' · ')
</script>

<template>
  <fieldset data-testid="import-question">
    <legend class="warn">{{ $t('imports.question.ask') }}</legend>
    <label v-for="c in question.candidates" :key="c.number" class="inline">
      <input v-model="answer" type="radio" :name="question.id" :value="String(c.number)" />
      {{ $t('imports.question.same', { who: describe(c) }) }}
    </label>
    <label class="inline">
      <input v-model="answer" type="radio" :name="question.id" value="new" /> {{ $t('imports.question.another') }}
    </label>
  </fieldset>
</template>

<style scoped>
fieldset { display: grid; gap: .2rem; margin: 0; padding: 0; border: 0; }
legend { padding: 0 0 .2rem; }
label { color: inherit; font-size: inherit; }
</style>
