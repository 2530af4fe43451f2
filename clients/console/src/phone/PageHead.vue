<script setup lang="ts">
import { computed } from 'vue'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import Icon from '../ui/Icon.vue'
import { local, span } from '../ui/time'
import { useVoice } from '../voice/store'
import { useAccount } from './account'
import { useLine } from './calls/line'
import { useChats } from './chat/store'
import { useCompose } from './compose'
import EmergencyKey from './EmergencyKey.vue'
import { enrolWords } from './enrol/words'
import { useFeed } from './feed'
import { causeOf } from './reasons'
import { useView } from './view'
import { words } from './words'

/** The top of every screen: the site or the conversation, the link, and the emergency key. */
const [view, feed, chats, compose] = [useView(), useFeed(), useChats(), useCompose()]
const [link, voice, line, account] = [useLink(), useVoice(), useLine(), useAccount()]
const nested = computed(() => view.nested && !line.fillsScreen && !account.switching)
const linkText = computed(() => {
  if (link.up) return words.value.link.up
  if (account.disabled) return causeOf('revoked')
  const firstConnect = !link.ever && navigator.onLine
  return firstConnect ? words.value.link.wait : words.value.link.since(span(local.value - link.since))
})
const freshElsewhere = computed(() => {
  const here = new Set(chats.entries.get(view.chat ?? 0)?.map((e) => e.id))
  const listed = [...chats.entries.values()].flat().map((e) => e.id) // one message may be in two conversations
  return new Set(listed.filter((id) => chats.fresh.has(id) && !here.has(id))).size
})
const selfNamed = computed(() => (feed.units.get(account.unit) ?? useSession().me?.unit)?.self_named)
</script>

<template>
  <header class="head">
    <button
      v-if="nested" class="plain round" data-testid="back" :aria-label="`${words.chat.back} ${freshElsewhere || ''}`"
      @click="view.back()"
    >
      <Icon name="back" /><i v-if="freshElsewhere" class="count">{{ freshElsewhere }}</i>
    </button>
    <div>
      <h1 class="ellipsis" data-testid="title">
        {{ nested ? chats.nameOf(compose.chat) : feed.site.name || words.name }}
      </h1>
      <small :class="link.up ? 'good' : 'bad'" data-testid="media-state" :data-connected="link.up && voice.connected">
        ● {{ linkText }}<span v-if="selfNamed && link.up" class="dim"> · {{ enrolWords.unproved }}</span>
      </small>
    </div>
    <b v-if="feed.exercise" class="drill" data-testid="exercise">{{ words.urgent.drill }}</b>
    <button
      v-if="nested && view.chat && chats.kindOf(view.chat) !== 'group'" class="plain round" data-testid="call"
      :aria-label="words.call.call" @click="line.call(view.chat)"
    >
      <Icon name="phone" />
    </button>
    <EmergencyKey />
  </header>
</template>
