<script setup lang="ts">
import { computed } from 'vue'
import { useAccount } from './account'
import { useLine } from './calls/line'
import { useChats } from './chat/store'
import { useFeed } from './feed'
import { useUnread } from './unread'
import { useView } from './view'
import { words } from './words'

const MAX_SHOWN = 30
/** The newest unread message, for a user who can't look at the tabs. A private one goes first. */
const [unread, account, feed, line, view] = [useUnread(), useAccount(), useFeed(), useLine(), useView()]
const chats = useChats()
const shown = computed(() => {
  const inChat = view.chat && !line.fillsScreen
  const here = new Set(inChat ? chats.entries.get(view.chat!)?.map((e) => e.id) : [])
  const personal = unread.list.filter((m) => m.to.includes(account.unit) && !here.has(m.id)).at(-1)
  return personal ?? (inChat ? undefined : unread.list.at(-1))
})
function open(): void {
  line.small = true
  view.go('write')
  view.chat = chats.chatOf(shown.value!)
}
</script>

<template>
  <p v-if="shown" class="worst" role="status" data-testid="unread-bar">
    <button @click="open">
      {{ words.call.unread(unread.list.length) }} {{ feed.senderOf(shown.from) }}：{{ shown.text.slice(0, MAX_SHOWN) }}
      <template v-if="shown.text.length > MAX_SHOWN">…</template>
    </button>
  </p>
</template>
