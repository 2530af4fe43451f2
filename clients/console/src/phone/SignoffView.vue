<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import SignoffSheet from '../signoff/SignoffSheet.vue'
import { useSignoffs } from '../signoff/store'
import { WireError } from '../wire/http'
import DrillMark from './DrillMark.vue'
import { words } from './words'

/** Signs off or rejects one request. It stays with that one, so that no other slips under the finger. */
const emit = defineEmits<{ close: [] }>()
const store = useSignoffs()
const waiting = computed(() => store.list.filter((x) => x.may_sign))
const id = ref(waiting.value[0]?.id)
const request = computed(() => waiting.value.find((x) => x.id === id.value))
const others = computed(() => waiting.value.filter((x) => x.id !== id.value))
const [note, done, failed] = [ref(''), ref(''), ref('')]
/** A request has come since the last decision. "Signed off" must not seem to be about that one. */
const newcomer = ref(false)
watch(others, (list, before) => {
  if (!request.value && list.some((x) => !before.some((old) => old.id === x.id))) newcomer.value = true
})

function choose(next: string): void {
  id.value = next
  note.value = done.value = failed.value = ''
  newcomer.value = false
}

async function decide(decision: 'sign' | 'reject'): Promise<void> {
  const texts = words.value.signoff
  const { id: decided, title } = request.value!
  try {
    await store.decide(request.value!, decision, note.value)
    done.value = `${decision === 'sign' ? texts.signed : texts.rejected}：${title}`
  } catch (err) { failed.value = err instanceof WireError && !err.transient ? texts.refused : texts.unanswered }
  id.value = decided // the answer stands with its request, also if another was chosen meanwhile
}
</script>

<template>
  <section class="sheet" role="dialog" :aria-label="words.signoff.title" data-testid="signoff">
    <header>
      <b>{{ words.signoff.title }}</b><button class="x" :aria-label="words.close" @click="emit('close')">✕</button>
    </header>
    <p v-if="(done || !request) && !newcomer" role="status">{{ done || words.signoff.over }}</p>
    <template v-if="request && !done">
      <DrillMark :drill="!!request.exercise" /><b>{{ request.title }}</b>
      <SignoffSheet :request="request" />
      <input v-model="note" maxlength="150" :placeholder="words.signoff.note" :aria-label="words.signoff.note" />
      <p v-if="failed || request.outdated" class="bad" role="alert">{{ failed || words.signoff.refused }}</p>
      <p class="decisions">
        <button data-testid="signoff-reject" @click="decide('reject')">
          {{ words.signoff.reject }}
        </button>
        <button class="primary" :disabled="request.outdated" data-testid="signoff-sign" @click="decide('sign')">
          {{ words.signoff.sign }}
        </button>
      </p>
    </template>
    <h3 v-if="others.length" class="bad" role="alert">{{ words.signoff.others(others.length) }}</h3>
    <p v-for="x in others" :key="x.id">
      <button @click="choose(x.id)">{{ x.title }} ›</button>
    </p>
  </section>
</template>

<style scoped>
.decisions { display: grid; grid-template-columns: 1fr 2fr; gap: 1rem; margin: .7rem 0; }
button { min-height: 3rem; white-space: normal; }
</style>
