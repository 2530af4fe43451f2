<script setup lang="ts">
import { ref, watch } from 'vue'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { meansOf } from '../warnings/words'
import { post } from '../wire/http'
import type { Answers, Statement } from '../wire/types'
import AnswerForm from './AnswerForm.vue'
import { answerWords, statementOf, wordsOf } from './words'

/** A recipient's answers, with their times and means. With the recipient's `path`, the dispatcher can correct them. */
const props = defineProps<{ answers?: Answers; division?: string; path?: string }>()
const held = ref<Statement[]>([])
watch(() => props.answers, () => { held.value = [] })
const typed = ref('')
async function enter(said: Statement): Promise<boolean> {
  const path = props.path
  const done = await attempt(async () => {
    if ((await post<{ held?: boolean }>(`${path}/answers`, said)).held) held.value.push(said)
  })
  if (!done && path === props.path) typed.value ||= String(said.moved ?? '') // the form has emptied its field
  return done
}
const form = ref<{ takeNumber: () => Statement | undefined }>()
/** Sends the number that is still in the field, and returns whether none is left behind. */
async function sendTyped(): Promise<boolean> {
  const said = form.value ? form.value.takeNumber() : {}
  return !!said && (said.moved === undefined || await enter(said))
}
defineExpose({ sendTyped })
</script>

<template>
  <AnswerForm
    v-if="path" ref="form" v-model="typed" :answers="answers" :waiting="held" :division="division" @say="enter"
  >
    <button v-if="answers?.help?.value" type="button" @click="enter({ help: false })">{{ answerWords.helped }}</button>
  </AnswerForm>
  <div v-for="(a, kind) in answers" :key="kind" class="dim">
    {{ stamp(a!.at) }} {{ wordsOf(statementOf({ [kind]: a })) }} · {{ meansOf(a!) }}
  </div>
</template>
