<script setup lang="ts">
import { computed, onUnmounted, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useGateways } from '../gateways/store'
import { upload } from '../messages/upload'
import { LONGEST_MS, record } from '../phone/note'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { local, span } from '../ui/time'
import { toast } from '../ui/toast'
import { useVoice } from '../voice/store'
import type { Attachment } from '../wire/types'
import FileAudio from './FileAudio.vue'
import { RATE, silent, wav } from './wav'

/** Records the dispatcher's voice for calls and announcements. */
const props = defineProps<{ mute?: boolean }>()
const kept = defineModel<Attachment | undefined>()
const busy = defineModel<boolean>('busy')
const [voice, gateways] = [useVoice(), useGateways()]
/** The server can't read texts out. */
const noSpeech = computed(() => props.mute || gateways.list.some((g) => g.kind === 'speech' && !g.up))
const { t } = useI18n()
const running = shallowRef<ReturnType<typeof record>>()
const began = ref(0)
let limit: ReturnType<typeof setTimeout> | undefined
const left = new AbortController()

function start(): void {
  const track = voice.microphone()
  if (!track) return
  ;[running.value, began.value, busy.value] = [record(track, 'warning'), Date.now(), true]
  limit = setTimeout(() => void stop(), LONGEST_MS)
}
async function stop(): Promise<void> {
  const recorder = running.value!
  running.value = undefined
  clearTimeout(limit)
  await attempt(async () => {
    const file = await recorder.stop()
    const samples = file && (await new OfflineAudioContext(1, 1, RATE).decodeAudioData(file.data)).getChannelData(0)
    if (!samples || silent(samples)) { toast(t('warnings.voice.silent'), 'error'); return }
    kept.value = await upload(new File([wav(samples)], 'warning.wav', { type: 'audio/wav' }), () => undefined, undefined, left.signal)
  })
  busy.value = false
}
onUnmounted(() => { clearTimeout(limit); left.abort(); void running.value?.stop() })
</script>

<template>
  <div class="field">
    <b v-if="noSpeech && !kept" class="bad" data-testid="voice-mute">{{ $t('warnings.voice.mute') }}</b>
    <span v-else>{{ $t(kept ? 'warnings.voice.kept' : 'warnings.voice.none') }}</span>
    <div class="row">
      <button v-if="running" type="button" class="danger" data-testid="voice-stop" @click="stop">
        ■ {{ $t('warnings.voice.stop') }} {{ span(local - began) }}
      </button>
      <button v-else type="button" :disabled="busy || voice.mic !== 'ready'" data-testid="voice-record" @click="start">
        <Icon name="mic" /> {{ $t(busy ? 'warnings.voice.saving' : kept ? 'warnings.voice.again' : 'warnings.voice.record') }}
      </button>
      <button v-if="kept && !busy" type="button" @click="kept = undefined">{{ $t('ui.remove') }}</button>
    </div>
    <FileAudio v-if="kept && !busy" :hash="kept.hash" data-testid="voice-kept" />
  </div>
</template>

<style scoped>audio { width: 100%; height: 2.4rem; }</style>
