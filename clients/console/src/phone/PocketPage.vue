<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { useSignoffs } from '../signoff/store'
import { tint } from '../warnings/own'
import { useAccount } from './account'
import { useAsked } from './asked'
import BoxView from './BoxView.vue'
import { useLine } from './calls/line'
import LinePanel from './calls/LinePanel.vue'
import { useAddress } from './chat/address'
import ChatList from './chat/ChatList.vue'
import ChatView from './chat/ChatView.vue'
import NoteKey from './chat/NoteKey.vue'
import { useChats } from './chat/store'
import DrillMark from './DrillMark.vue'
import { useEmergency } from './emergency'
import EmergencyState from './EmergencyState.vue'
import EnrolView from './EnrolView.vue'
import { useFeed } from './feed'
import FilmView from './FilmView.vue'
import GroupChoice from './GroupChoice.vue'
import MoreView from './MoreView.vue'
import NoticeScreen from './NoticeScreen.vue'
import { useOutbox } from './outbox/store'
import OrdersView from './OrdersView.vue'
import PageHead from './PageHead.vue'
import PageNews from './PageNews.vue'
import { useRadio } from './radio'
import ReportView from './ReportView.vue'
import { run } from './run'
import SignoffView from './SignoffView.vue'
import TabBar from './TabBar.vue'
import { useTabs } from './tabs'
import TalkKey from './TalkKey.vue'
import TalkTools from './TalkTools.vue'
import TalkView from './TalkView.vue'
import TeamView from './TeamView.vue'
import UnreadBar from './UnreadBar.vue'
import UrgentScreen from './UrgentScreen.vue'
import { useView } from './view'
import { words } from './words'

// The root of the phone's page. Only urgent screens cover the head, and they have an emergency key of their own.
run()
const [account, outbox, view, tabs, line] = [useAccount(), useOutbox(), useView(), useTabs(), useLine()]
const [asked, chats, floor, radio, feed] = [useAsked(), useChats(), useFloor(), useRadio(), useFeed()]
const [emergency, { partner }] = [useEmergency(), useAddress()]
const views = { talk: TalkView, write: ChatList, report: ReportView, team: TeamView, film: FilmView, more: MoreView }
const signoffs = useSignoffs()
const toSign = computed(() => signoffs.list.filter((x) => x.may_sign).length)
/** The index of the warning in force that the user has opened to read again. */
const reopenedIndex = ref<number>()
const reopened = computed(() => asked.warnings[reopenedIndex.value ?? -1])
watch(reopened, (n) => { if (!n) reopenedIndex.value = undefined })
watch(() => [emergency.raised, line.face?.id], () => { view.sheet = '' }) // a sheet would hide the talk key
// Anything urgent ends a look at a new invitation, whose form would hide it.
watch(() => asked.list.length || line.face || emergency.progress, (urgent) => { if (urgent) account.switching = false })
const boxText = computed(() => {
  const { box } = words.value
  if (outbox.stuck.length) return box.stuck(outbox.stuck.length)
  if (outbox.waiting.length) return box.waits(outbox.waiting.length)
  return outbox.written.length ? box.at_server(outbox.written.length) : ''
})
const keyIsNeeded = computed(() => floor.view.state !== 'idle' || floor.emergencyTalks.size > 0 || radio.lineHasKey)
/** Below a private conversation the key records for it: a talk key there would speak to the whole group. */
const recordsFor = computed(() => (view.chat && !feed.groups.has(view.chat) && !keyIsNeeded.value
  && !radio.helpers && !radio.helping ? view.chat : undefined))
const isRadio = computed(() => view.shown === 'talk' && !line.fillsScreen)
/** The worst warning in force, without its issuer: 台风红色预警 of 松阳县发布台风红色预警. */
const inForce = computed(() => {
  const [worst, ...others] = asked.warnings.filter((w) => w.exercise === asked.warnings[0].exercise)
  return worst.title.replace(/^.*发布(?=.+预警)/, '') + (others.length ? ` +${others.length}` : '')
})
</script>

<template>
  <EnrolView v-if="!account.phone" />
  <main v-else class="pocket" :class="{ radio: isRadio }">
    <PageHead />
    <div v-if="!tabs.active" class="sheet elsewhere" data-testid="elsewhere">
      <p>{{ words.elsewhere.title }}</p>
      <button class="primary" @click="tabs.claim()">{{ words.elsewhere.go_on }}</button>
    </div>
    <EnrolView v-else-if="account.switching" />
    <template v-else>
      <div class="news">
        <div class="strip">
          <button v-if="toSign" class="bad" data-testid="to-sign" @click="view.sheet = 'signoff'">
            {{ words.signoff.waits(toSign) }}
          </button>
          <button
            v-if="asked.warnings.length" class="in-force" :class="tint(asked.warnings[0])" data-testid="in-force"
            @click="reopenedIndex = 0"
          >
            <DrillMark :drill="!!asked.warnings[0].exercise" />
            {{ inForce }}<template v-if="asked.warnings[0].answers"> · {{ words.box.kinds.answer }}</template>
          </button>
          <button
            v-if="asked.dismissedAlerts.length" class="bad" data-testid="open-alerts" @click="asked.reopenAlerts()"
          >
            {{ words.rescue.open(asked.dismissedAlerts.length) }}
          </button>
          <button
            v-show="boxText" data-testid="outbox" :class="{ warn: outbox.written.length, bad: outbox.stuck.length }"
            :data-waiting="outbox.waiting.length" @click="view.sheet = 'box'"
          >
            {{ boxText }}
          </button>
        </div>
        <PageNews />
        <UnreadBar v-if="line.fillsScreen || emergency.progress || view.chat === chats.duty" />
        <LinePanel v-if="line.small && !asked.list.length && !reopened" bar />
      </div>
      <EmergencyState :roomy="isRadio" />
      <ChatView v-if="view.shown === 'chat'" :key="view.chat" :chat="view.chat!" class="view" />
      <component :is="views[view.shown]" v-else class="view" />
      <LinePanel v-if="line.fillsScreen && !asked.list.length && !reopened" />
      <div v-show="!line.fillsScreen || keyIsNeeded || line.face?.id === 'failed'" class="dock">
        <NoteKey v-if="recordsFor" class="key slim">
          <small>{{ words.urgent.to(chats.nameOf(partner(recordsFor))) }}</small>
        </NoteKey>
        <TalkKey v-else :slim="!isRadio" />
        <TalkTools v-if="isRadio" />
      </div>
      <TabBar v-if="!view.nested && !line.fillsScreen" />
      <BoxView v-if="view.sheet === 'box'" @close="view.sheet = ''" />
      <GroupChoice v-else-if="view.sheet === 'groups'" @close="view.sheet = ''" />
      <OrdersView v-else-if="view.sheet === 'orders'" @close="view.sheet = ''" />
      <SignoffView v-else-if="view.sheet === 'signoff'" @close="view.sheet = ''" />
      <!-- An overlay: the rest stays mounted, so a user who is talking isn't cut off. -->
      <UrgentScreen v-if="asked.list.length" />
      <NoticeScreen
        v-else-if="reopened" :key="reopened.id" :notice="reopened" @done="reopenedIndex = (reopenedIndex ?? 0) + 1"
      />
    </template>
  </main>
</template>
