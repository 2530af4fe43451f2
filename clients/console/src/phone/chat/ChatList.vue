<script setup lang="ts">
import { computed, ref } from 'vue'
import Icon from '../../ui/Icon.vue'
import { stamp } from '../../ui/time'
import { useCompose } from '../compose'
import { useRadio } from '../radio'
import { useView } from '../view'
import { words } from '../words'
import ChatAvatar from './ChatAvatar.vue'
import { useOtherDutyRooms } from './duty_rooms'
import type { Entry } from './entries'
import { useChats } from './store'
import { authorOf, textOf } from './summary'

/** The list of conversations. */
const [chats, view, radio, compose] = [useChats(), useView(), useRadio(), useCompose()]
const MAX_SHOWN = 200
const wanted = ref('')
const dutyRooms = useOtherDutyRooms(wanted)
const rows = computed(() => {
  const known = chats.list.filter((r) => chats.nameOf(r.chat).includes(wanted.value)).slice(0, MAX_SHOWN)
  const others = dutyRooms.value.filter((chat) => !known.some((r) => r.chat === chat))
  return [...known, ...others.map((chat) => ({ chat, last: undefined, at: 0, unsent: 0, fresh: 0 }))]
})
const isDrill = (e: Entry) => !!(e.message ?? e.burst ?? e.call)?.exercise
</script>

<template>
  <div class="chats" data-testid="chats">
    <input v-model.trim="wanted" type="search" :placeholder="words.chat.find" :aria-label="words.chat.find" data-testid="chat-find" />
    <button v-for="r in rows" :key="r.chat" :data-testid="`chat-${r.chat}`" @click="view.chat = r.chat">
      <ChatAvatar :kind="chats.kindOf(r.chat)" :name="chats.nameOf(r.chat)" />
      <i v-if="r.fresh" class="count">{{ r.fresh }}</i>
      <b class="ellipsis">{{ chats.nameOf(r.chat) }}</b>
      <time>{{ r.at ? stamp(r.at).slice(0, -3) : '' }}</time>
      <small v-if="r.unsent" class="warn">{{ words.box.waits(r.unsent) }}</small>
      <small v-else-if="compose.drafts[r.chat]" class="ellipsis dim">
        <span class="bad">{{ words.chat.draft }}</span> {{ compose.drafts[r.chat] }}
      </small>
      <small v-else-if="r.last" class="ellipsis dim">
        {{ isDrill(r.last) ? words.report.exercise : '' }}{{ authorOf(r.last) }}: {{ textOf(r.last) }}
      </small>
      <small v-else class="dim">{{ words.write.nothing }}</small>
      <Icon v-if="r.chat === radio.keyGroup" name="mic" class="good" />
      <Icon v-else-if="radio.scanned.includes(r.chat)" name="hear" class="dim" />
    </button>
  </div>
</template>
