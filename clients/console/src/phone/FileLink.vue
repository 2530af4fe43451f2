<script setup lang="ts">
import { computed, onBeforeUnmount, ref } from 'vue'
import { sketchKind, sketchPath } from '../thin/sketch'
import { wayWords } from '../thin/words'
import Icon from '../ui/Icon.vue'
import { octets } from '../ui/time'
import { query, release, source } from '../wire/http'
import type { Attachment } from '../wire/types'
import { useComing } from './coming'
import { width } from './width'
import { words } from './words'

/**
 * A message's attachment. It is loaded on a tap, or at once if it is an image that downloads quickly. If it hasn't
 * arrived from another site, its sketch may have.
 */
const props = defineProps<{ file: Attachment }>()
const AUTOLOAD_MAX_SECONDS = 3
const url = ref('')
const large = ref(false)
const busy = ref(false)
const failed = ref(false)
const sketch = ref<'photo' | 'voice'>()
const kind = computed(() => props.file.type.split('/')[0])
const { coming, check } = useComing(props.file.hash, () => failed.value && !!sketchKind(props.file), () => {
  failed.value = false
  if (loadsUnasked() || (kind.value === 'image' && coming.value)) void load() // speech must not start by itself
})
async function open(path: string) {
  busy.value = true
  const opened = await source(path).catch(() => '')
  busy.value = false
  url.value = opened
  if (!opened) await fallBack()
}
async function load() {
  if (busy.value) return
  release(url.value)
  failed.value = false
  sketch.value = undefined
  if (!['image', 'audio'].includes(kind.value)) { // a link wouldn't notice that its file isn't here
    await check()
    if (coming.value) { failed.value = true; return }
  }
  await open(`/files/${props.file.hash}${query({ name: props.file.name, type: props.file.type })}`)
}
async function fallBack() {
  release(url.value)
  url.value = ''
  if (!sketch.value) void check()
  sketch.value = sketch.value ? undefined : sketchKind(props.file)
  if (sketch.value) await open(sketchPath(props.file.hash))
  else failed.value = true
}
function loadsUnasked(): boolean { return kind.value === 'image' && (props.file.size * 8) / width.bps < AUTOLOAD_MAX_SECONDS }
if (loadsUnasked()) void load()
onBeforeUnmount(() => release(url.value))
</script>

<template>
  <img v-if="url && kind === 'image'" :src="url" :alt="file.name" :class="{ large }" @click="large = !large" @error="fallBack" />
  <audio v-else-if="url && kind === 'audio'" :src="url" controls autoplay @error="fallBack"></audio>
  <a v-else-if="url" :href="url" :download="file.name">{{ file.name }}</a>
  <button v-else-if="kind === 'audio'" class="speech" :disabled="busy" @click="load">
    <Icon name="waves" />{{ failed && !coming ? words.talk.not_played : words.write.voice_text }}
  </button>
  <button v-else :disabled="busy" @click="load">{{ failed ? '↻ ' : '' }}{{ file.name }} · {{ octets(file.size) }}</button>
  <small v-if="failed && coming" class="warn" data-testid="file-coming">{{ words.write.file_coming }}</small>
  <button v-if="url && sketch" :disabled="busy" @click="load">↻ {{ wayWords.sketch[sketch] }}</button>
</template>
