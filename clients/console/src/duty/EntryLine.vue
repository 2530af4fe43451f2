<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { markedTitle } from '../plans/marked'
import { useDraft } from '../ui/draft'
import { attempt } from '../ui/fault'
import { offerFocus } from '../ui/focus'
import { toast } from '../ui/toast'
import type { ID } from '../wire/types'
import { useDuty } from './store'

/** Writes one line into the duty log. It can't be changed later, only corrected. */
const props = defineProps<{ incident?: ID; corrects?: ID; focus?: boolean }>()
const emit = defineEmits<{ written: [] }>()
const duty = useDuty()
const { t } = useI18n()
const [text, draft] = useDraft(() => `log ${props.corrects ?? props.incident ?? ''}`, () => '')
const chosen = ref<ID>()
/** The position's current incident unless another one is chosen. A correction is filed with its entry. */
const targetIncident = computed({
  get: () => props.incident ?? (props.corrects ? '' : chosen.value ?? duty.current?.id ?? ''),
  set: (id) => { chosen.value = id },
})
const input = ref<HTMLInputElement>()
onMounted(() => { if (props.focus) offerFocus(input.value) })

async function write() {
  if (!text.value.trim()) return
  const done = await attempt(async () => {
    const e = await duty.write(text.value.trim(), { incident: targetIncident.value || undefined, corrects: props.corrects })
    if ('held' in e && e.held) toast(t('duty.held'), 'warn')
  })
  if (!done) return
  draft.clear()
  emit('written')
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
    <button class="primary" data-testid="entry-save" :disabled="!text.trim()">{{ $t(corrects ? 'duty.correct' : 'duty.enter') }}</button>
  </form>
</template>

<style scoped>form { flex-wrap: nowrap; } select { max-width: 12rem; }</style>
