<script setup lang="ts">
import { computed } from 'vue'
import type { WarningPreview } from '../wire/types'
import { textOf } from './notice'
import type { Texts } from './fields'
import { textFields } from './fields'

/** A warning's texts in all lengths. Each shows what the server would write, until the dispatcher changes it. */
const edited = defineModel<Partial<Texts>>({ required: true })
const props = defineProps<{ preview?: WarningPreview }>()
const generated = computed((): Partial<Texts> => {
  const text = textOf(props.preview?.warning.parts?.[0])
  const wording = (means: string) => text.wordings?.find((w) => w.means === means)?.text
  return { ...text, short: wording('SMS') ?? props.preview?.short, spoken: wording('SPEAKER') ?? props.preview?.spoken }
})
const value = (f: keyof Texts): string => edited.value[f] ?? generated.value[f] ?? ''
/** The SMS or spoken text as it will really be sent, which may differ from the field. */
const sent = (f: keyof Texts): string | undefined => (f === 'short' || f === 'spoken' ? props.preview?.[f] : undefined)
function restore(f: keyof Texts): void {
  edited.value = Object.fromEntries(Object.entries(edited.value).filter(([name]) => name !== f))
}
</script>

<template>
  <div v-for="f in textFields" :key="f" class="field">
    <span class="row">
      <label class="grow" :for="`text-${f}`">{{ $t(`warnings.text.${f}`) }}</label>
      <button v-if="f in edited" class="plain restore" @click="restore(f)">{{ $t('warnings.form.restore') }}</button>
      <span v-if="f === 'short'">{{ $t('warnings.form.characters', { n: [...value(f)].length }) }}</span>
    </span>
    <textarea
      :id="`text-${f}`" :value="value(f)" :rows="f === 'headline' ? 1 : 2" :disabled="!preview" :data-testid="`text-${f}`"
      @input="edited = { ...edited, [f]: ($event.target as HTMLTextAreaElement).value }" @blur="edited[f]?.trim() === '' && restore(f)"
    ></textarea>
    <small v-if="sent(f) && sent(f) !== value(f)" class="warn">{{ $t('warnings.form.sent_as', { text: sent(f) }) }}</small>
  </div>
</template>

<style scoped>
textarea { field-sizing: content; } .field { gap: 0; } .restore { min-height: 0; padding: 0 .3rem; border: 0; color: var(--accent); }
</style>
