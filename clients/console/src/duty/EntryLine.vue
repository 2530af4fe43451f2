<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { markedTitle } from '../plans/marked'
import { useDraft } from '../ui/draft'
import { attempt, explainKeyed } from '../ui/fault'
import { offerFocus } from '../ui/focus'
import { toast } from '../ui/toast'
import type { ID } from '../wire/types'
import { useDuty } from './store'
import type { UnsavedEntry } from './unsaved'
import { useUnsavedEntries } from './unsaved'

/** Writes one line into the duty log. It can't be changed later, only corrected. */
const props = defineProps<{ incident?: ID; corrects?: ID; focus?: boolean }>()
/** `all`: nothing typed is left, so the form may close. */
const emit = defineEmits<{ written: [all: boolean] }>()
const duty = useDuty()
const { t } = useI18n()
const form = computed(() => `log ${props.corrects ?? props.incident ?? ''}`)
const [text, draft] = useDraft(form, () => '')
const chosen = ref<ID>()
/** The position's current incident unless another one is chosen. A correction is filed with its entry. */
const targetIncident = computed({
  get: () => props.incident ?? (props.corrects ? '' : chosen.value ?? duty.current?.id ?? ''),
  set: (id) => { chosen.value = id },
})
const input = ref<HTMLInputElement>()
onMounted(() => { if (props.focus) offerFocus(input.value) })

const unsaved = useUnsavedEntries()
const own = computed(() => unsaved.all.filter((x) => x.form === form.value))
const isInField = (entry: UnsavedEntry) => entry.text === text.value.trim()
const isSending = (entry: UnsavedEntry) => unsaved.sending.has(entry.key)

async function save(entry: UnsavedEntry): Promise<void> {
  if (isSending(entry)) return
  const [typed, key] = [isInField(entry) ? text.value : entry.text, entry.key]
  const done = await attempt(async () => {
    const e = await unsaved.send(entry)
    if ('held' in e && e.held) toast(t('duty.held'), 'warn')
  }, explainKeyed)
  const wasRefused = entry.key !== key
  if (wasRefused && isInField(entry)) unsaved.discard(entry) // the user corrects it there
  if (done) emit('written', draft.clearSent(typed) && !own.value.length)
}
/** Returns no promise, so that the form takes the next entry while this one is on its way. */
function write(): void {
  const words = text.value.trim()
  const incident = targetIncident.value || undefined
  if (words) void save(unsaved.add({ form: form.value, text: words, incident, corrects: props.corrects }))
}
</script>

<template>
  <form class="row noprint" @submit.prevent="write">
    <input
      ref="input" v-model="text" class="grow" maxlength="2000" data-testid="entry-text" :placeholder="$t(corrects ? 'duty.correct_hint' : 'duty.write_hint')"
      @keydown.enter="($event) => { if ($event.isComposing) $event.preventDefault() }"
    />
    <select v-if="!incident && !corrects && duty.open.length" v-model="targetIncident" :aria-label="$t('duty.file')">
      <option value="">{{ $t('duty.no_incident') }}</option>
      <option v-for="x in duty.open" :key="x.id" :value="x.id">{{ markedTitle(x) }}</option>
    </select>
    <button
      class="primary" data-testid="entry-save" :disabled="!text.trim()"
      :aria-disabled="own.some((x) => isInField(x) && isSending(x)) || undefined"
    >
      {{ $t(corrects ? 'duty.correct' : 'duty.enter') }}
    </button>
  </form>
  <div v-for="x in own.filter((y) => !isInField(y))" :key="x.key" class="row noprint" data-testid="entry-unsaved">
    <span class="grow warn">{{ $t(isSending(x) ? 'duty.saving' : 'duty.unsaved', { text: x.text }) }}</span>
    <template v-if="!isSending(x)">
      <button class="small" @click="save(x)">{{ $t('queue.retry') }}</button>
      <button class="small" @click="unsaved.discard(x)">{{ $t('queue.discard') }}</button>
    </template>
  </div>
</template>

<style scoped>form { flex-wrap: nowrap; } select { max-width: 12rem; }</style>
