<script setup lang="ts">
import { computed, watch } from 'vue'
import { hereSince } from '../record/inbox'
import { local } from '../ui/time'
import type { Message } from '../wire/types'
import { useAccount } from './account'
import { useAsked } from './asked'
import { useChats } from './chat/store'
import { useCompose } from './compose'
import { useEmergency } from './emergency'
import { useFeed } from './feed'
import { useRadio } from './radio'
import { isSafeText } from './safe'
import { shownText } from './text'
import { useUnread } from './unread'
import { useView } from './view'
import { words } from './words'

/** The dispatchers' latest words to a caller, and a field for the caller's own. */

/** A small screen has no room for more. A tap opens the conversation. */
const MAX_SHOWN = 60
const [account, asked, chats, compose, emergency] = [useAccount(), useAsked(), useChats(), useCompose(), useEmergency()]
const [feed, radio, unread, view] = [useFeed(), useRadio(), useUnread(), useView()]

const sinceCall = computed(() =>
  [...feed.messages.values()].filter((m) => hereSince(m.at, m.came) >= emergency.began).sort((a, b) => a.hlc - b.hlc))
function isFromDispatcher(m: Message): boolean {
  const isToCaller = m.to.some((n) => n === account.unit || n === radio.helpers)
  const isTaker = !!m.by && m.by.split('@')[0] === emergency.matter?.taken_by?.split('@')[0] // they may have no position
  return isToCaller && m.from !== account.unit && !m.order && (!!m.from_position || isTaker)
}
const told = computed(() => sinceCall.value.filter(isFromDispatcher).at(-1))
const toldText = computed(() => shownText(told.value ?? { text: '' }))
const isCut = computed(() => toldText.value.length > MAX_SHOWN || !!told.value?.attachments?.length)
watch(local, () => {
  if (document.visibilityState !== 'visible' || asked.list.length || isCut.value) return
  unread.read((m) => m.id === told.value?.id)
})

/** An answer goes to whoever wrote, also at another site. The duty room always gets it: see useAddress. */
const partner = computed(() => {
  const chat = told.value && chats.chatOf(told.value)
  return chat && chats.kindOf(chat) !== 'group' && !radio.helpers ? chat : chats.duty
})
const own = computed(() => {
  const unsent = [...chats.unsent(chats.duty)].reverse().find((i) => i.task.kind === 'message' && !i.task.files)
  if (unsent?.task.kind === 'message') return words.value.alarm.words_wait(shownText(unsent.task))
  const sent = sinceCall.value.filter((m) => m.from === account.unit && !m.attachments?.length && !isSafeText(m)).at(-1)
  return sent && sent.hlc > (told.value?.hlc ?? 0) ? words.value.alarm.words_sent(shownText(sent)) : ''
})
</script>

<template>
  <button v-if="told" class="told" data-testid="sos-told" @click="view.chat = chats.chatOf(told)">
    {{ words.alarm.says(feed.senderOf(told.from)) }}<b>{{ toldText.slice(0, MAX_SHOWN) }}{{ isCut ? '…' : '' }}</b>
  </button>
  <small v-if="own" class="ellipsis" data-testid="sos-own">{{ own }}</small>
  <form @submit.prevent="compose.sendDraft(chats.duty, partner)">
    <input
      data-testid="sos-text" enterkeyhint="send" :value="compose.drafts[chats.duty]" :aria-label="words.write.text"
      :placeholder="words.alarm.write" @input="compose.note(($event.target as HTMLInputElement).value, chats.duty)"
    />
    <button v-show="compose.drafts[chats.duty]?.trim()" data-testid="sos-send">{{ words.send }}</button>
  </form>
</template>
