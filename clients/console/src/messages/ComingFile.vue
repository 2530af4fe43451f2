<script setup lang="ts">
import { computed, ref } from 'vue'
import { useSession } from '../session/store'
import { sketchKind, sketchPath } from '../thin/sketch'
import { wayWords } from '../thin/words'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { now, octets } from '../ui/time'
import { post } from '../wire/http'
import type { Attachment, Content } from '../wire/types'
import { usePreviews } from './previews'
import VoiceNote from './VoiceNote.vue'

/** An attachment that hasn't arrived from another site: its progress, and its sketch if a thin link has brought one. */
const { file, content } = defineProps<{ file: Attachment; content: Content }>()
/** A fast link brings a photo within this time. */
const FAST_MS = 10_000
const session = useSession()
const urls = usePreviews(() => [file])
const kind = computed(() => sketchKind(file))
const state = computed(() => content.sketch?.state)
const unshown = ref(false)
const isLate = computed(() => now.value - content.since > FAST_MS)
const progress = computed(() => (isLate.value && !content.have ? 'messages.file_awaited' : 'messages.file_coming'))
const mayAsk = computed(() => kind.value && !state.value && !content.gone && isLate.value && session.has('talk_anywhere'))
</script>

<template>
  <template v-if="kind && state === 'here' && urls[file.hash]">
    <VoiceNote v-if="kind === 'voice'" :url="urls[file.hash]" />
    <span v-else-if="unshown" class="bad">{{ $t('thin.sketch.unshown') }}</span>
    <img v-else :src="urls[file.hash]" :alt="file.name" data-testid="sketch" @error="unshown = true" />
    <span class="chip warn">{{ wayWords.sketch[content.sketch?.cut ? 'cut' : kind] }}</span>
    {{ ' ' }}
  </template>
  <Icon name="clip" /> {{ file.name }}
  <span v-if="state !== 'here' || content.have || content.gone" class="chip" :class="content.gone ? 'bad' : 'warn'" :data-testid="`coming-${file.hash}`">
    {{ content.gone ? $t('messages.file_gone') : $t(progress, { have: octets(content.have), size: octets(file.size) }) }}
  </span>
  {{ ' ' }}
  <button v-if="mayAsk" class="small" data-testid="sketch-ask" @click="attempt(() => post(sketchPath(file.hash), {}))">
    {{ $t(`thin.sketch.ask_${kind}`) }}
  </button>
  <small v-else-if="state && state !== 'here'" class="warn">{{ $t(`thin.sketch.${state}`) }}</small>
</template>

<style scoped>
img { display: block; width: 20rem; max-width: 100%; max-height: 20rem; object-fit: contain; object-position: left; margin: .3rem 0; }
</style>
