<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useSession } from '../session/store'
import { useRestore } from '../status/restore'
import { useAble } from './able'
import { useAccount } from './account'
import { usePhoneConference } from './calls/conference'
import { useLine } from './calls/line'
import { useAddress } from './chat/address'
import { useCompose } from './compose'
import { useEmergency } from './emergency'
import { enrolWords } from './enrol/words'
import { useFeed } from './feed'
import { useFilm } from './film'
import GroupNews from './GroupNews.vue'
import { useMembership } from './membership'
import { useOfflineTalk } from './offline'
import { useOutbox } from './outbox/store'
import { useRescue } from './rescue'
import { useView } from './view'
import { zh } from './phone_texts'
import { words } from './words'

/** Speech that was cut off, and the one most important thing besides. A small screen has no room for more. */
const [account, membership, feed, film, view] = [useAccount(), useMembership(), useFeed(), useFilm(), useView()]
const [emergency, rescue, restore, capabilities] = [useEmergency(), useRescue(), useRestore(), useAble()]
const [conference, line, compose] = [usePhoneConference(), useLine(), useCompose()]
const inRescue = computed(() => !!emergency.progress || rescue.helping.length + rescue.ended.length > 0)
const WARNED_KEY = 'guantong.warned'
/** Whether the user has read that the phone receives nothing while its screen is off. */
const warned = ref(!!localStorage.getItem(WARNED_KEY))
watch(() => view.tab, (t) => { if (t === 'more') { warned.value = true; localStorage.setItem(WARNED_KEY, 'yes') } })
/** A limitation that prevents talking is shown before the user presses the key. */
const worstLimit = computed(() =>
  capabilities.limits.find((l) => l.startsWith('mic_') || ['certificate', 'no_media', 'no_storage'].includes(l)))
/** The site was restored from a backup after this phone first connected to it. */
const siteRestored = computed(() => !!restore.news && feed.since < restore.news.at)
const awaitsApproval = computed(() => useSession().me?.unit.self_named && feed.loaded && !feed.groups.size)
const [offline, outbox, { partner }] = [useOfflineTalk(), useOutbox(), useAddress()]
const cutSpeechWaits = computed(() =>
  outbox.items.some(({ task }) => task.kind === 'message' && task.text === zh.write.cut_text))
</script>

<template>
  <p v-if="offline.missedBy !== undefined" class="worst" role="alert" data-testid="cut-speech">
    <button @click="offline.missedBy = undefined">
      {{ words.talk[cutSpeechWaits ? 'cut_kept' : 'cut_note'](offline.nameOf(partner(offline.missedBy))) }}
    </button>
  </p>
  <p v-if="compose.full" class="worst" role="alert">
    <button class="bad" @click="compose.full = false">{{ words.write.full }}</button>
  </p>
  <p v-else-if="account.invitation.code && !inRescue" class="worst">
    <button data-testid="invited" @click="account.switching = true">{{ words.enrol.again }}</button>
    <button @click="account.decline()">{{ words.cancel }}</button>
  </p>
  <GroupNews v-else-if="membership.changes.length && !inRescue" />
  <p v-else-if="worstLimit && view.tab !== 'more'" class="worst" data-testid="worst">
    <button @click="view.go('more')">{{ words.limit[worstLimit] }}</button>
  </p>
  <p v-else-if="siteRestored && !emergency.progress" class="worst" data-testid="restored">
    <button @click="restore.dismiss()">{{ words.restored }}</button>
  </p>
  <p v-else-if="film.live && !view.filming" class="worst">
    <button @click="view.filming = true">
      ● {{ words.film[film.watched ? 'on' : 'unwatched'](feed.nameOf(film.live)) }}
    </button>
  </p>
  <p v-else-if="conference.open.length && !line.face && !inRescue" class="worst" data-testid="conferences">
    <button v-for="c in conference.open.slice(-2)" :key="c.id" @click="line.enter(c)">
      {{ words.call.running(c.name) }}
    </button>
  </p>
  <p v-else-if="awaitsApproval && !inRescue && !line.face" class="worst" data-testid="awaits-approval">
    <button @click="view.go('talk')">{{ enrolWords.waiting }}</button>
  </p>
  <p v-else-if="!warned && view.shown === 'talk' && !inRescue && !line.face" class="worst" data-testid="warning">
    <button @click="view.go('more')">{{ words.screen.warning }}</button>
  </p>
</template>
