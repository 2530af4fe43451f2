<script setup lang="ts">
import { computed } from 'vue'
import { useImports } from './store'

/** Sends the answers to a list's questions, and answers the open ones of a page at once. */
const imports = useImports()
const given = computed(() => Object.keys(imports.answers).length)
const open = computed(() => imports.rows.flatMap((r) => r.question ?? [])
  .filter((q) => !q.answer && !imports.answers[q.id]))
/** "The same" says nothing where there are several candidates. */
const single = computed(() => open.value.filter((q) => q.candidates.length === 1))
function allSame(): void { for (const q of single.value) imports.answers[q.id] = String(q.candidates[0].number) }
function allNew(): void { for (const q of open.value) imports.answers[q.id] = 'new' }
</script>

<template>
  <div class="row">
    <button class="primary" data-testid="import-answer" :disabled="!given" @click="imports.sendAnswers()">
      {{ $t('imports.question.send') }}
    </button>
    <button v-if="single.length > 1" class="ghost" @click="allSame">{{ $t('imports.question.all_same') }}</button>
    <button v-if="open.length > 1" class="ghost" @click="allNew">{{ $t('imports.question.all_new') }}</button>
  </div>
</template>
