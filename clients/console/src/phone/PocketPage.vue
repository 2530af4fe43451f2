<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useLink } from '../session/link'
import { useRestore } from '../status/restore'
import { local, span } from '../ui/time'
import { useVoice } from '../voice/store'
import { tint } from '../warnings/own'
import { useAccount } from './account'
import { useAble } from './able'
import { useAsked } from './asked'
import BoxView from './BoxView.vue'
import { useEmergency } from './emergency'
import EmergencyState from './EmergencyState.vue'
import EnrolView from './EnrolView.vue'
import { useFeed } from './feed'
import { useFilm } from './film'
import FilmView from './FilmView.vue'
import GroupNews from './GroupNews.vue'
import { useMembership } from './membership'
import MoreView from './MoreView.vue'
import NoticeScreen from './NoticeScreen.vue'
import { useOutbox } from './outbox/store'
import ReportView from './ReportView.vue'
import { useRescue } from './rescue'
import { run } from './run'
import TalkKey from './TalkKey.vue'
import TalkView from './TalkView.vue'
import TeamView from './TeamView.vue'
import { useUnread } from './unread'
import UrgentScreen from './UrgentScreen.vue'
import { words } from './words'
import WriteView from './WriteView.vue'
import DrillMark from './DrillMark.vue'

// The root of the phone's page: status strip, tabs, talk key, and urgent screens on top.
run()
const account = useAccount()
const link = useLink()
const voice = useVoice()
const outbox = useOutbox()
/** The urgent items that the user has yet to confirm (`list`), and the warnings in force. */
const asked = useAsked()
const capabilities = useAble()
const [membership, feed, film, unread] = [useMembership(), useFeed(), useFilm(), useUnread()]
const [emergency, restore] = [useEmergency(), useRestore()]
const inRescue = computed(() => !!emergency.progress || useRescue().helping.length + useRescue().ended.length > 0)
const views = { talk: TalkView, write: WriteView, report: ReportView, team: TeamView, film: FilmView, more: MoreView }
type Tab = keyof typeof views
const tabs = Object.keys(views) as Tab[]
const tab = ref<Tab>('talk')
const boxOpen = ref(false)
/** The index of the warning in force that the user has opened to read again. */
const reopenedIndex = ref<number>()
const reopened = computed(() => asked.warnings[reopenedIndex.value ?? -1])
watch(reopened, (n) => { if (!n) reopenedIndex.value = undefined })
const WARNED_KEY = 'guantong.warned'
/** Whether the user has read that the phone receives nothing while its screen is off. */
const warned = ref(!!localStorage.getItem(WARNED_KEY))
watch(tab, (t) => { if (t === 'more') { warned.value = true; localStorage.setItem(WARNED_KEY, 'yes') } })
const linkText = computed(() => {
  if (link.up) return words.value.link.up
  const firstConnect = !link.ever && navigator.onLine
  return firstConnect ? words.value.link.wait : words.value.link.since(span(local.value - link.since))
})
const boxText = computed(() => {
  const { box } = words.value
  if (outbox.stuck.length) return box.stuck(outbox.stuck.length)
  if (outbox.waiting.length) return box.waits(outbox.waiting.length)
  return outbox.written.length ? box.at_server(outbox.written.length) : ''
})
/** A limitation that prevents talking is shown before the user presses the key. */
const worstLimit = computed(() => capabilities.limits.find((l) => l === 'certificate' || l.startsWith('mic_') || l === 'no_media' || l === 'no_storage'))
/** The site was restored from a backup after this phone first connected to it. */
const siteRestored = computed(() => !!restore.news && feed.since < restore.news.at)
</script>

<template>
  <EnrolView v-if="!account.phone" />
  <main v-else class="pocket" :class="{ radio: tab === 'talk' }">
    <header class="strip">
      <span :class="link.up ? 'good' : 'bad'" data-testid="media-state" :data-connected="link.up && voice.connected">● {{ linkText }}</span>
      <b v-if="feed.exercise" class="drill" data-testid="exercise">{{ words.urgent.drill }}</b>
      <button v-if="asked.warnings.length" class="in-force" :class="tint(asked.warnings[0])" data-testid="in-force" @click="reopenedIndex = 0">
        <DrillMark :drill="!!asked.warnings[0].exercise" />
        {{ words.notice.in_force(asked.warnings.filter((w) => w.exercise === asked.warnings[0].exercise).length) }}
      </button>
      <button v-if="asked.dismissedAlerts.length" class="bad" data-testid="open-alerts" @click="asked.reopenAlerts()">
        {{ words.rescue.open(asked.dismissedAlerts.length) }}
      </button>
      <button
        v-show="boxText" data-testid="outbox" :class="{ warn: outbox.written.length, bad: outbox.stuck.length }"
        :data-waiting="outbox.waiting.length" @click="boxOpen = true"
      >
        {{ boxText }}
      </button>
    </header>
    <p v-if="account.invitation.code" class="worst">
      <button data-testid="invited" @click="account.quit()">{{ words.enrol.again }}</button>
      <button @click="account.decline()">{{ words.cancel }}</button>
    </p>
    <!-- A small screen can't fit GroupNews and EmergencyState together and keep the emergency key in sight. -->
    <GroupNews v-else-if="membership.changes.length && !inRescue" />
    <p v-else-if="worstLimit && tab !== 'more'" class="worst" data-testid="worst"><button @click="tab = 'more'">{{ words.limit[worstLimit] }}</button></p>
    <p v-else-if="siteRestored && !emergency.progress" class="worst" data-testid="restored">
      <button @click="restore.dismiss()">{{ words.restored }}</button>
    </p>
    <p v-else-if="film.live && tab !== 'film'" class="worst">
      <button @click="tab = 'film'">
        ● {{ words.film[film.watched ? 'on' : 'unwatched'](feed.nameOf(film.live)) }}
      </button>
    </p>
    <p v-else-if="!warned && tab === 'talk' && !inRescue" class="worst" data-testid="warning">
      <button @click="tab = 'more'">{{ words.screen.warning }}</button>
    </p>
    <EmergencyState />
    <component :is="views[tab]" class="view" />
    <TalkKey :slim="tab !== 'talk'" />
    <nav>
      <button v-for="t in tabs" :key="t" :class="{ on: t === tab }" :aria-current="t === tab ? 'page' : undefined" :data-testid="`tab-${t}`" @click="tab = t">
        {{ words.tabs[t] }}<i v-if="t === 'write' && unread.list.length" class="count" data-testid="unread">{{ unread.list.length }}</i>
      </button>
    </nav>
    <BoxView v-if="boxOpen" @close="boxOpen = false" />
    <!-- An overlay: the rest stays mounted, so a user who is talking isn't cut off. -->
    <UrgentScreen v-if="asked.list.length" />
    <NoticeScreen v-else-if="reopened" :key="reopened.id" :notice="reopened" @done="reopenedIndex = (reopenedIndex ?? 0) + 1" />
  </main>
</template>
