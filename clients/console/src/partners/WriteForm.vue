<script setup lang="ts">
import { ref, toRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useDraft } from '../ui/draft'
import { explain, explainKeyed } from '../ui/fault'
import { post, WireError } from '../wire/http'
import { newID } from '../wire/id'
import type { DisclosedGroup } from '../wire/types'
import { failures, writer } from './drafts'

/** A partner's account writes in a group, or else to the duty room. The text stays until the site has accepted it. */
const props = defineProps<{ group?: DisclosedGroup }>()
const { t } = useI18n()
const key = props.group?.id ?? 'direct'
const [busy, exercise, failed] = [ref(false), ref(false), toRef(failures, key)]
const [text, draft] = useDraft(`partner ${key}`, () => '')
/** The same text keeps its ID, so a second try after a lost answer adds nothing. */
let id = newID()
watch(text, () => { id = newID() })

async function write(): Promise<void> {
  busy.value = true
  try {
    await post('/partner/messages', {
      id, group: props.group?.id, name: writer.value, text: text.value, exercise: exercise.value,
    })
    draft.clear()
    failed.value = ''
  } catch (err) {
    const unanswered = err instanceof WireError && err.unanswered
    failed.value = unanswered ? explainKeyed(err) : t('partners.unsent', { why: explain(err) })
  }
  busy.value = false
}
</script>

<template>
  <form class="row" @submit.prevent="write">
    <input
      v-model="writer" size="6" maxlength="20" :placeholder="$t('partners.writer')"
      :aria-label="$t('partners.writer')"
    />
    <input
      v-model="text" class="grow" maxlength="2000" required :readonly="busy"
      :placeholder="$t('partners.text')" :aria-label="$t('partners.text')"
    />
    <label v-if="group?.exercises"><input v-model="exercise" type="checkbox" />{{ $t('partners.is_exercise') }}</label>
    <button class="primary">{{ $t('partners.send') }}</button>
  </form>
  <p v-if="failed" class="bad" role="alert">{{ failed }}</p>
</template>
