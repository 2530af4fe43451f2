<script setup lang="ts">
import { onUnmounted, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { LONGEST_MS, record } from '../phone/note'
import Icon from '../ui/Icon.vue'
import { local, span } from '../ui/time'
import { useVoice } from '../voice/store'

/** Records a voice note for a message: one click begins it, and the next ends it. */
const emit = defineEmits<{ recorded: [File] }>()
const { t } = useI18n()
const voice = useVoice()
const recorder = shallowRef<ReturnType<typeof record>>()
const began = ref(0)
let limit: ReturnType<typeof setTimeout> | undefined

function start(): void {
  const track = voice.microphone()
  if (!track) return
  recorder.value = record(track, t('card.voice_note'))
  began.value = Date.now()
  limit = setTimeout(() => void stop(), LONGEST_MS)
}
async function stop(): Promise<void> {
  const ending = recorder.value?.stop()
  recorder.value = undefined
  clearTimeout(limit)
  const note = await ending
  if (note) emit('recorded', new File([note.data], note.name, { type: note.type }))
}
onUnmounted(() => { clearTimeout(limit); void recorder.value?.stop() })
</script>

<template>
  <button v-if="recorder" type="button" class="small danger" data-testid="message-record" @click="stop">
    ■ {{ $t('warnings.voice.stop') }} {{ span(Math.max(0, local - began)) }}
  </button>
  <button v-else type="button" class="small" :disabled="voice.mic !== 'ready'" data-testid="message-record" @click="start">
    <Icon name="mic" /> {{ $t('card.voice_note') }}
  </button>
</template>
