<script setup lang="ts">
import { computed, nextTick, onMounted, onUnmounted, ref, watch } from 'vue'
import BurstRow from '../journal/BurstRow.vue'
import { inBook } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import GapMark from '../sites/GapMark.vue'
import { useStatus } from '../status/store'
import { useEvent } from '../ui/element'
import { attempt } from '../ui/fault'
import type { Message, Num } from '../wire/types'
import Composer from './Composer.vue'
import { useHistory } from './history'
import { elementOf, inView } from './inview'
import MessageItem from './MessageItem.vue'
import OutgoingItem from './OutgoingItem.vue'
import { useMessages } from './store'

const NEAR_BOTTOM_PX = 40

const props = defineProps<{ number: Num; untitled?: boolean }>()
const messages = useMessages()
const record = useRecord()
const session = useSession()
const status = useStatus()
const box = ref<HTMLElement>()
const inner = ref<HTMLElement>()
const { items, more, wholeSince, readOlder, reading } = useHistory(props.number)
/** The button for older items stands where the gaps begin. */
const firstWhole = computed(() => more.value && items.value.find((x) => x.at >= wholeSince.value)?.id)
const shown = computed(() => messages.threads.get(props.number) ?? [])
const waiting = computed(() => [...messages.outgoing.values()].filter((o) => o.draft.to.includes(props.number)))
/**
 * A text from outside can be answered only in its sender's thread, and not if they are only in the address
 * book.
 */
const unanswerable = (m: Message) => !!m.outside && (m.from !== props.number || inBook(props.number))
const hasUnanswerable = computed(() => shown.value.some(unanswerable))

/** The thread may be open at an empty desk, so a new message counts as read only after pointer or key input. */
let markReadOnInput = false
/** An urgent message counts as read only once it was in view. These are still unread for that reason. */
const urgentOutOfView = ref<Message[]>([])
/** Keeps the newest message and its receipts in sight until somebody scrolls up. */
let atBottom = true
const keepAtBottom = () => { if (atBottom && box.value) box.value.scrollTop = box.value.scrollHeight }
function onScroll() {
  atBottom = !!box.value && box.value.scrollHeight - box.value.scrollTop - box.value.clientHeight < NEAR_BOTTOM_PX
  if (urgentOutOfView.value.length) markReadOnInput = true
}
const resizeObserver = new ResizeObserver(keepAtBottom) // receipts and pictures arrive later
onMounted(() => { resizeObserver.observe(box.value!); resizeObserver.observe(inner.value!) })
onUnmounted(() => resizeObserver.disconnect())
async function scrollToBottom() {
  await nextTick()
  atBottom = true
  keepAtBottom()
}
function markRead() {
  if (document.visibilityState !== 'visible') return
  void messages.read(props.number, (m) => inView(box.value, m))
  urgentOutOfView.value = shown.value
    .filter((m) => m.precedence !== 'routine' && messages.unread(m) && !messages.needsButton(m) && !inView(box.value, m))
  markReadOnInput = false
}
function showUrgent() {
  atBottom = false
  elementOf(box.value, urgentOutOfView.value[0])?.scrollIntoView({ block: 'start' })
  markRead()
}
onMounted(() => { keepAtBottom(); markRead() }) // known messages are seen even if loading fails
useEvent('visibilitychange', markRead, document)
for (const type of ['pointermove', 'pointerdown', 'keydown', 'wheel'] as const) useEvent(type, () => { if (markReadOnInput) markRead() })
// A later reading is none of the user's doing, and the desk may be empty by then.
watch(reading, async (now) => {
  await scrollToBottom()
  if (now === 'done') markRead()
}, { once: true })
watch(() => shown.value.length, () => { markReadOnInput = true })
watch([() => shown.value.at(-1)?.id, () => waiting.value.length], scrollToBottom)
</script>

<template>
  <h2 v-if="!untitled" class="row">
    {{ messages.threadName(number) }} <span class="num">{{ number }}</span>
    <span v-if="status.online(number) !== undefined" class="chip" :class="{ good: status.online(number) }">
      {{ status.online(number) ? '● ' + $t('presence.online') : '○ ' + $t('presence.offline') }}
    </span>
    <GapMark :group="number" names />
  </h2>
  <button v-if="urgentOutOfView.length" class="danger" data-testid="show-urgent" @click="showUrgent">
    {{ $t('messages.urgent_unseen', { n: urgentOutOfView.length }) }}
  </button>
  <div ref="box" class="scroll grow" tabindex="0" role="region" :aria-label="record.nameOf(number)" data-testid="message-list" @scroll.passive="onScroll">
    <div ref="inner" class="col">
      <p v-if="reading === 'failed'" class="warn" data-testid="history-failed">{{ $t('messages.history_failed') }}</p>
      <p v-else-if="reading === 'done' && !items.length && !waiting.length" class="empty">{{ $t('messages.none') }}</p>
      <template v-for="{ id, message, burst } in items" :key="id">
        <button v-if="id === firstWhole" class="small" @click="attempt(readOlder)">{{ $t('messages.older') }}</button>
        <MessageItem v-if="message" :message="message" :show-to="!messages.threadsOf(message).includes(number)" />
        <BurstRow v-else :burst="burst" compact :class="{ mine: burst.talker === session.unit }" />
      </template>
      <OutgoingItem v-for="o in waiting" :key="o.id" :out="o" />
    </div>
  </div>
  <b v-if="hasUnanswerable" class="warn" data-testid="no-reply">{{ $t('warnings.outside.no_reply') }}</b>
  <Composer :to="[number]" :thread="number" />
</template>

<style scoped>
.col > .burst { width: 20rem; border: 0; border-radius: var(--round-large); background: var(--raised); }
.col > .burst.mine { align-self: flex-end; background: var(--on); }
</style>
