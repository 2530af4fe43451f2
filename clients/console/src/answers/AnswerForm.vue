<script setup lang="ts">
import { computed, ref } from 'vue'
import { levelOf, levels } from '../warnings/division'
import type { Answers, Statement } from '../wire/types'
import { answerWords as w, peopleIn, statementOf, wordsOf } from './words'

/** The keys for a person's answers. `answers` are in the site's record; `waiting` ones aren't yet. */
const props = defineProps<{ answers?: Answers; waiting?: Statement[]; division?: string }>()
const emit = defineEmits<{ say: [said: Statement] }>()
const typed = defineModel<string>({ default: '' })
const field = ref<HTMLInputElement>()
const whole = ref(!!props.answers?.moved?.whole)
/** People without a division of their own have the county's, so only a smaller one can be reported as a whole. */
const level = computed(() => levels[levelOf(props.division ?? '')])
const moved = computed(() => peopleIn(typed.value))
const recorded = computed(() => wordsOf(statementOf(props.answers)))
/** Takes the typed number out of the field. If it can't be read, the field says so, and the result is undefined. */
function takeNumber(): Statement | undefined {
  if (!typed.value.trim()) return {}
  if (moved.value === undefined) {
    field.value?.setCustomValidity(w.value.digits)
    field.value?.reportValidity()
    return undefined
  }
  const said = { moved: moved.value, whole: whole.value }
  typed.value = ''
  return said
}
/** Every key sends the typed number too. An unreadable one stays in its field, and holds no answer back. */
function say(said: Statement = {}): void {
  const all = { ...takeNumber(), ...said }
  if (Object.keys(all).length) emit('say', all)
}
defineExpose({ takeNumber })
</script>

<template>
  <form class="answer-form" :aria-label="w.title" novalidate @submit.prevent="say()">
    <div>
      <button type="button" data-testid="answer-at-post" @click="say({ at_post: true })">
        {{ w.at_post }}
      </button>
      <button type="button" @click="say({ at_post: false })">{{ w.away }}</button>
      <button type="button" class="danger" data-testid="answer-help" data-always="help" @click="say({ help: true })">
        {{ w.help }}
      </button>
      <slot />
    </div>
    <div>
      <input
        ref="field" v-model="typed" inputmode="numeric" :placeholder="w.total" :aria-label="w.total"
        data-testid="answer-moved" @input="field?.setCustomValidity('')"
      />
      <button :disabled="moved === undefined" data-testid="answer-send">{{ w.send }}</button>
    </div>
    <label v-if="typed && (level === 'village' || level === 'township')">
      <input v-model="whole" type="checkbox" />&nbsp;{{ w[level] }}
    </label>
    <b v-if="recorded" role="status" data-testid="answer-recorded">{{ w.recorded }}{{ recorded }}</b>
    <b v-if="waiting?.length" class="warn" role="status" data-testid="answer-waiting">
      {{ w.waiting }}{{ waiting.map(wordsOf).join(w.comma) }}
    </b>
  </form>
</template>

<style scoped>
form {
  flex: none; display: grid; gap: .4rem; padding: .5rem; border-radius: .4rem; font-size: 1rem; text-align: left;
  background: var(--panel); color: var(--text);
}
div { display: grid; grid-auto-flow: column; gap: .4rem; } div > input { width: 100%; min-width: 0; }
button { padding: 0 .4rem; } label { display: flex; align-items: center; }
</style>
