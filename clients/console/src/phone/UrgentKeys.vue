<script setup lang="ts">
import { computed, ref, watchEffect } from 'vue'
import { useFloor } from '../floor/store'
import type { Num } from '../wire/types'
import { useAccount } from './account'
import { useAsked } from './asked'
import LinePanel from './calls/LinePanel.vue'
import NoteKey from './chat/NoteKey.vue'
import { useChats } from './chat/store'
import { useCompose } from './compose'
import EmergencyKey from './EmergencyKey.vue'
import EmergencyState from './EmergencyState.vue'
import { useFeed } from './feed'
import { useRadio } from './radio'
import TalkKey from './TalkKey.vue'
import { words } from './words'

const [asked, feed, chats, account] = [useAsked(), useFeed(), useChats(), useAccount()]
const [floor, radio, compose] = [useFloor(), useRadio(), useCompose()]
const privateChat = computed(() => {
  const m = asked.list[0]?.kind === 'message' ? feed.messages.get(asked.list[0].id) : undefined
  return m?.to.includes(account.unit) && !m.to.some((n) => feed.groups.has(n)) ? chats.chatOf(m) : undefined
})
/** Below a private message the key records for its sender. It doesn't change under a thumb. */
const recordsFor = ref<Num>()
watchEffect(() => {
  const needsLiveKey = floor.emergencyTalks.size || radio.lineHasKey || radio.helpers || radio.helping
  if (floor.view.state !== 'idle' || compose.recording) return
  recordsFor.value = needsLiveKey || !compose.canRecord ? undefined : privateChat.value
})
</script>

<!-- A trapped person must be able to call for help without first confirming what fills the screen. -->
<template>
  <div class="urgent-keys" data-testid="urgent-keys">
    <LinePanel bar />
    <EmergencyState covered :below-alert="asked.list[0]?.kind === 'alert'" />
    <NoteKey v-if="recordsFor" :chat="recordsFor" class="key slim">
      <small>{{ words.urgent.to(chats.nameOf(recordsFor)) }}</small>
    </NoteKey>
    <TalkKey v-else slim />
    <EmergencyKey />
  </div>
</template>
