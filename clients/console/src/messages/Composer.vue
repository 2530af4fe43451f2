<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed, onUnmounted, reactive, ref, watchPostEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import ReadersLine from '../partners/ReadersLine.vue'
import { useSession } from '../session/store'
import WayLines from '../thin/WayLines.vue'
import { takeDropped } from '../ui/drop'
import { explain } from '../ui/fault'
import { giveFocus } from '../ui/focus'
import { toast } from '../ui/toast'
import { octets } from '../ui/time'
import type { Num } from '../wire/types'
import { precedences } from '../ui/precedences'
import type { Given } from './file'
import { brought as droppedOrPasted, chosen, pastesFiles } from './file'
import { useOutsiders } from './outsiders'
import RealChoice from './RealChoice.vue'
import RecordKey from './RecordKey.vue'
import { useMessages } from './store'
import { upload } from './upload'
import type { Item } from './writing'
import { blank, characters, itemOf, MAX_TEXT } from './writing'

/**
 * text and files are the initial content; suffix is appended when sending. thread: the number under which an
 * unfinished message is kept; without it the message is lost with the dialog. aside: the sent message isn't
 * visible here, so a toast reports it.
 */
const props = defineProps<{ to: Num[]; thread?: Num; text?: string; suffix?: string; files?: File[]; aside?: boolean }>()
const emit = defineEmits<{ sent: [] }>()
const { t } = useI18n()
const messages = useMessages()
const draft = props.thread === undefined ? reactive(blank(props.text)) : messages.writing(props.thread)
/**
 * A file that failed to upload holds the message back until it is retried or removed. Otherwise nobody would
 * notice that it is missing.
 */
const ready = computed(() => props.to.length > 0 && draft.items.every((i) => i.done) && length.value <= MAX_TEXT
  && (draft.text.trim() !== '' || draft.items.length > 0))
const fullText = computed(() => [draft.text.trim(), props.suffix].filter(Boolean).join(' '))
const length = computed(() => characters(fullText.value))
const attachments = computed(() => draft.items.flatMap((i) => (i.done ? [i.done] : [])))
const session = useSession()

const field = ref<HTMLElement>()
// Another page can ask for the cursor in this thread's field by setting `messages.cursorTo`.
watchPostEffect(() => {
  if (!field.value || props.thread === undefined || messages.cursorTo !== props.thread) return
  giveFocus(field.value)
  messages.cursorTo = undefined
})

function add(files: Given[]) {
  for (const { file, obstacle } of files) {
    if (obstacle) { toast(t(`messages.${obstacle}`, { name: file.name }), 'error'); continue }
    draft.items.push(itemOf(file))
    void uploadItem(draft.items.at(-1)!)
  }
}
async function uploadItem(item: Item) {
  const { file, abort } = item.source!
  item.error = undefined
  try {
    item.done = await upload(file, (p) => { item.sent = p.sent; item.retrying = p.retrying }, undefined, abort.signal)
  } catch (err) { if (!abort.signal.aborted) item.error = explain(err) }
}
if (props.files) add(chosen(props.files))
onUnmounted(takeDropped((data) => add(droppedOrPasted(data))))
function removeItem(item: Item) { item.source?.abort.abort(); draft.items.splice(draft.items.indexOf(item), 1) }
const { added, missed } = useOutsiders(() => props.to)
function send() {
  if (!ready.value) return
  // If the server refuses the message, this copy is put back into the field.
  const written = props.thread !== undefined && !props.aside ? { ...draft } : undefined
  messages.send({
    to: [...props.to, ...added.value], text: fullText.value,
    attachments: attachments.value,
    precedence: draft.precedence, lifetime: draft.lifetime, sign: draft.sign, ...(draft.real ? { real: true } : {}),
  }, props.aside, written)
  Object.assign(draft, blank())
  emit('sent')
}
function onKeydown(e: KeyboardEvent) {
  if (e.key === 'Enter' && !e.shiftKey && !e.isComposing) { e.preventDefault(); send() }
}
function paste(e: ClipboardEvent) { if (e.clipboardData && pastesFiles(e.clipboardData)) { e.preventDefault(); add(droppedOrPasted(e.clipboardData)) } }
</script>

<template>
  <form class="composer" @submit.prevent="send">
    <p v-if="draft.refused" class="bad" role="alert" data-testid="message-refused">{{ $t('messages.not_accepted') }} {{ draft.refused }}</p>
    <div v-for="i in draft.items" :key="i.key" class="row item" data-testid="upload" :data-done="!!i.done">
      <Icon name="clip" /> {{ i.name }} <small class="dim">{{ octets(i.size) }}</small>
      <span v-if="!i.done && !i.source" class="warn">{{ $t('messages.upload_lost') }}</span>
      <progress v-else-if="!i.done && !i.error" :value="i.sent" :max="i.size"></progress>
      <span v-if="i.done" class="good">✓</span>
      <span v-else-if="i.retrying && i.source" class="warn">{{ $t('messages.upload_retry') }}</span>
      <span v-if="i.error && i.source" class="bad">
        {{ i.error }} <button type="button" class="small" @click="uploadItem(i)">{{ $t('messages.retry') }}</button>
      </span>
      <button type="button" class="plain small" :aria-label="$t('ui.remove')" @click="removeItem(i)">✕</button>
    </div>
    <small v-if="missed.length" class="bad ellipsis" :title="missed.join('、')">
      {{ $t('temporary.not_written', { n: missed.length, names: missed.join('、') }) }}
    </small>
    <RealChoice v-model="draft.real" :to="to" />
    <ReadersLine what="message" :to="to" :marked="!!session.site?.exercise && !draft.real" />
    <WayLines
      v-if="fullText || attachments.length" class="warn" :files="attachments"
      :of="{ to: [...to, ...added], text: fullText || attachments[0].name, precedence: draft.precedence }"
    />
    <div class="row line">
      <textarea
        ref="field" v-model="draft.text" class="grow" rows="2" data-testid="message-input" :placeholder="$t('messages.hint')"
        @input="draft.refused = ''" @keydown="onKeydown" @paste="paste"
      ></textarea>
      <button class="primary" data-testid="message-send" :disabled="!ready">{{ $t('messages.send') }}</button>
    </div>
    <div class="row opts">
      <label class="attach">
        <span class="sr">{{ $t('messages.attach') }}</span>
        <input
          type="file" multiple class="sr" data-testid="message-file"
          @change="add(chosen(($event.target as HTMLInputElement).files)); ($event.target as HTMLInputElement).value = ''"
        />
        <span class="chip" aria-hidden="true"><Icon name="clip" /> {{ $t('messages.attach') }}</span>
      </label>
      <RecordKey @recorded="add(chosen([$event]))" />
      <label class="inline">
        {{ $t('precedence.label') }} <select v-model="draft.precedence"><option
          v-for="p in [...precedences].reverse()" :key="p"
          :value="p"
        >{{ $t(`precedence.${p}`) }}</option></select>
      </label>
      <label class="inline"><input v-model="draft.sign" type="checkbox" data-testid="message-sign" />{{ $t('messages.want_sign') }}</label>
      <label class="inline">
        {{ $t('messages.lifetime') }} <select v-model.number="draft.lifetime">
          <option :value="0">{{ $t('messages.life_0') }}</option>
          <option :value="3600">{{ $t('messages.life_h', { n: 1 }) }}</option>
          <option :value="21600">{{ $t('messages.life_h', { n: 6 }) }}</option>
          <option :value="86400">{{ $t('messages.life_h', { n: 24 }) }}</option>
        </select>
      </label>
      <small v-if="length" class="count" :class="length > MAX_TEXT ? 'bad' : 'dim'" data-testid="message-length">
        {{ length > MAX_TEXT ? $t('messages.too_long', { n: length - MAX_TEXT, most: MAX_TEXT }) : `${length} / ${MAX_TEXT}` }}
      </small>
    </div>
  </form>
</template>

<style scoped>
.composer { display: grid; gap: .4rem; border-top: 1px solid var(--line); padding-top: .5rem; } .line { align-items: stretch; flex-wrap: nowrap; }
.opts { font-size: .92rem; } progress { width: 10rem; } .count { margin-left: auto; } .composer > p { margin: 0; }
.attach { cursor: pointer; } .attach:focus-within .chip { outline: 3px solid var(--accent); }
</style>
