<script setup lang="ts">
import { computed, ref } from 'vue'
import ListForecast from '../lines/ListForecast.vue'
import { useSession } from '../session/store'
import { useDraft } from '../ui/draft'
import DraftNote from '../ui/DraftNote.vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { post } from '../wire/http'
import type { Attachment, NoticeInfo, Num } from '../wire/types'
import AudienceFields from './AudienceFields.vue'
import type { Whom } from './form'
import { audienceOf } from './form'
import { partnersLeftOut } from './readers'
import { useWarnings } from './store'
import VoiceField from './VoiceField.vue'

/** Starts a call list: people are called until they confirm a message that isn't a warning. */
const props = defineProps<{ units?: Num[] }>()
const emit = defineEmits<{ close: [] }>()
const [warnings, session] = [useWarnings(), useSession()]
/** actual: the call list is real, although an exercise is running. */
const [{ value: content }, draft] = useDraft(['call list', ...props.units ?? []].join(' '),
  () => ({ title: '', text: '', actual: false, recording: undefined as Attachment | undefined }))
const speech = computed(() => (content.title.trim()
  ? { title: content.title, text: content.text, exercise: content.actual ? undefined : session.site?.exercise }
  : undefined))
const named = (): Whom => ({ reach: 'named', duties: '', units: [...props.units ?? []], groups: [], announce: [] })
// People who were chosen on the map replace those of an earlier draft.
const [whom, audience] = props.units ? [ref(named())] : useDraft('call list audience', named)
const isRecording = ref(false)
const noRecipients = computed(() => whom.value.reach === 'named' && !whom.value.units.length && !whom.value.groups.length)

async function start(): Promise<void> {
  await attempt(async () => {
    const n = await post<NoticeInfo>('/call-lists', { ...content, audience: audienceOf(whom.value) })
    warnings.take(n)
    warnings.chosen = n.id
    draft.clear()
    audience?.clear()
    emit('close')
  })
}
</script>

<template>
  <Modal wide :title="$t('warnings.list.new')" @close="emit('close')">
    <DraftNote :draft="draft" />
    <form id="call-list" class="form two" @submit.prevent="start">
      <div class="col">
        <label class="field"><span>{{ $t('warnings.list.title') }}</span>
          <input v-model="content.title" required maxlength="100" data-testid="list-title" />
        </label>
        <label class="field"><span>{{ $t('warnings.list.text') }}</span><textarea v-model="content.text" rows="3" maxlength="300"></textarea></label>
        <VoiceField v-model="content.recording" v-model:busy="isRecording" :speech="speech" />
        <label v-if="session.site?.exercise" class="inline"><input v-model="content.actual" type="checkbox" />{{ $t('warnings.form.actual') }}</label>
      </div>
      <div class="col">
        <AudienceFields v-model="whom" call-list />
        <p v-for="line in partnersLeftOut(whom.groups)" :key="line" class="warn">{{ line }}</p>
      </div>
    </form>
    <template #actions>
      <ListForecast v-if="!noRecipients && content.title" :draft="{ ...content, audience: audienceOf(whom) }" />
      <button class="primary" form="call-list" :disabled="isRecording || noRecipients" data-testid="list-start">{{ $t('warnings.list.start') }}</button>
    </template>
  </Modal>
</template>
