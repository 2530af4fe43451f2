<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useLink } from '../session/link'
import FromBackup from '../status/FromBackup.vue'
import { clock } from '../ui/time'
import { useVoice } from '../voice/store'
import { lifts as isAllClear } from '../warnings/own'
import type { LaterText } from '../wire/types'
import { useAccount } from './account'
import { useAsked } from './asked'
import { useFeed } from './feed'
import FileLink from './FileLink.vue'
import HeadCount from './HeadCount.vue'
import { useInbox } from './inbox'
import NoticeScreen from './NoticeScreen.vue'
import { useNotices } from './notices'
import OrderList from './OrderList.vue'
import { groupNames, quoteLater } from './quote'
import { useRadio } from './radio'
import { useRescue } from './rescue'
import MoreBelow from './MoreBelow.vue'
import { shownText } from './text'
import UrgentKeys from './UrgentKeys.vue'
import { wayTo, wayToLast } from './way'
import { words } from './words'
import DrillMark from './DrillMark.vue'

// Fills the screen with the first order, alert, warning or message that the user has yet to confirm.
const RING_EVERY_MS = 5000
/** A longer text gets smaller letters, so that more of it fits. */
const MAX_LARGE_TEXT_LENGTH = 40
const asked = useAsked()
const account = useAccount()
const feed = useFeed()
const inbox = useInbox()
const item = computed(() => asked.list[0])
const callsOff = computed(() => item.value.callsOff ?? item.value.notice?.calls_off)
/** Prefers the message's text, since an order's own text may be cut short. */
const wholeText = computed(() => shownText({
  text: feed.messages.get(item.value.message ?? '')?.text ?? item.value.text, calls_off: callsOff.value,
}))
const text = computed(() =>
  (item.value.kind === 'alert' ? words.value.urgent.alarm(feed.senderOf(item.value.from)) : wholeText.value))
const rescue = useRescue()
const sentToHelp = computed(() => rescue.helping.find((r) => r.alert.id === item.value.id))
const locationText = computed(() => {
  if (sentToHelp.value) return wayToLast(rescue.placeOf(sentToHelp.value.alert))
  if (item.value.place) return wayTo(item.value.place)
  if (item.value.kind !== 'alert') return ''
  const last = feed.fixes.get(item.value.from ?? 0)
  return last ? wayToLast(last) : words.value.urgent.no_place
})
// An app's or a radio's alert has no location, but its sender may have sent one before.
watch(() => useLink().up && asked.list[0]?.kind === 'alert' && !item.value.place && item.value.from, (caller) => {
  if (caller && !feed.site.teamHidden) feed.loadFixes(caller).catch(() => undefined)
}, { immediate: true })
const recipients = computed(() => groupNames(item.value.groups))
const from = computed(() => item.value.from ?? feed.messages.get(item.value.message ?? '')?.from)
const files = computed(() => feed.messages.get(item.value.message ?? '')?.attachments ?? [])
/** A later order, which may say the opposite of the one shown. */
const newerOrder = computed(() =>
  (item.value.kind === 'order' ? inbox.later.texts.filter((l) => l.order).pop() : undefined))
/** The later flash messages that the newest order hasn't followed. They may correct the one shown. */
const newerMessages = computed(() => inbox.later.texts.filter((l) => l.at > (newerOrder.value?.at ?? 0)))
const quote = (l: LaterText) => quoteLater(l, item.value.groups)
/** A call-off ends one order, and mustn't read as the end of all. */
const stillStanding = computed(() => {
  const calledOff = feed.messages.get(item.value.id)?.calls_off
  return calledOff ? inbox.standing.filter((x) => x.id !== calledOff && (!x.exercise || item.value.drill)) : []
})
const isOvertaken = computed(() => !!newerOrder.value || newerMessages.value.length > 0)
const isSmall = computed(() => isOvertaken.value || stillStanding.value.length > 0)
/**
 * Reasons why the message may not apply to this user. It is shown anyway, because its sender may have used a
 * group that is open to all in order to reach everybody.
 */
const doubts = computed(() => {
  const { kind, groups, at } = item.value
  const later = newerMessages.value.length ? [words.value.urgent.later_count(newerMessages.value.length)] : []
  if (kind !== 'message') return later
  // `scanned` lists the groups that the user listens to. `feed.since` is when this phone first connected.
  const overheard = groups.every((n) => feed.groups.get(n)?.open && !useRadio().scanned.includes(n))
  const notOwnGroup = !recipients.value.length && !groups.includes(account.unit) // a self-named user knows no open group
  const beforeJoining = at < feed.since || groups.some((n) => at < (feed.joinedAt.get(n) ?? 0))
  const mayCorrectOrder = [...feed.orders.values()].some((o) => o.order && o.start < at)
  return [
    ...later,
    ...(overheard ? [words.value.urgent.other_group(groups.map(feed.nameOf).join('、'))] : []),
    ...(notOwnGroup ? [words.value.urgent.not_own_group] : []),
    ...(beforeJoining && !mayCorrectOrder ? [words.value.urgent.before_joining] : []),
  ]
})
const unconfirmedNames = computed(() => asked.lists.find((l) => l.order.id === item.value.id)?.away.join('、'))
const buttonLabel = computed(() => {
  const w = words.value.urgent
  if (item.value.kind === 'alert') return w.dismiss
  return item.value.kind === 'order' && isOvertaken.value ? w.confirm_later : w.confirm
})
const title = computed(() => {
  const { kind, notice, id } = item.value
  if (callsOff.value) return words.value.urgent.call_off
  if (kind === 'notice') return words.value.notice.kinds[notice!.kind]
  return words.value.urgent[feed.messages.get(id)?.order ? 'order' : kind] // a latecomer gets an order as a message
})

const headCount = ref<{ send: () => Promise<boolean> }>()
/** The confirmation never waits for the head count. One that can't be read stays in the sheet of standing orders. */
function confirm(): Promise<unknown> { return Promise.all([asked.confirm(item.value), headCount.value?.send()]) }

/** Rings and vibrates until the item is confirmed: the phone may be in a pocket. */
watch(() => asked.list[0]?.id, (id, _, onCleanup) => {
  if (!id) return
  const ring = () => { useVoice().tones.sound('ring'); navigator.vibrate?.([400, 150, 400]) }
  ring()
  void useNotices().show(id, (item.value.drill ? `${words.value.urgent.drill} ` : '') + title.value, text.value).catch(() => undefined)
  if (item.value.notice && isAllClear(item.value.notice)) return // one ring is enough
  const timer = setInterval(ring, RING_EVERY_MS)
  onCleanup(() => clearInterval(timer))
}, { immediate: true })
</script>

<template>
  <NoticeScreen v-if="item.notice" :key="item.id" :notice="item.notice" :more="asked.list.length - 1" asks @done="asked.confirm(item)" />
  <section v-else class="urgent night" :class="item.kind" role="alertdialog" :aria-label="title" data-testid="urgent">
    <div :key="item.id" class="said">
      <p class="kind">
        <DrillMark :drill="item.drill" /><b>{{ title }}</b>
        <span v-if="asked.list.length > 1">{{ words.urgent.more(asked.list.length - 1) }}</span>
      </p>
      <button v-if="asked.crowdedAlerts.includes(item)" data-testid="dismiss-alerts" @click="asked.dismissAlerts()">
        {{ words.urgent.all_seen(asked.crowdedAlerts.length) }}
      </button>
      <p v-if="stillStanding.length" class="later" data-testid="others-stand">
        <b>{{ words.urgent.others_stand(stillStanding.length) }}</b>
      </p>
      <p v-if="newerOrder" class="later" data-testid="later-order">
        <b>{{ words.urgent.later(clock(newerOrder.at).slice(0, 5), quote(newerOrder)) }}</b>
      </p>
      <FromBackup v-if="item.kind !== 'alert'" :at="item.at" :text="words.from_backup" :resent="words.resent" />
      <p v-for="doubt in doubts" :key="doubt" data-testid="doubt"><b>{{ doubt }}</b></p>
      <p v-if="newerOrder">{{ words.urgent.earlier }}</p>
      <p class="text" :class="{ long: text.length > MAX_LARGE_TEXT_LENGTH, overtaken: isSmall }">{{ text }}</p>
      <p v-for="f in files" :key="f.hash" class="file"><FileLink :file="f" /></p>
      <p v-if="item.kind === 'alert' && item.text">{{ shownText(item) }}</p>
      <p v-if="sentToHelp"><b>{{ words.rescue.sent }}</b></p>
      <p v-else-if="feed.alerts.get(item.id)?.state === 'acknowledged'">{{ words.urgent.taken }}</p>
      <p v-if="locationText">{{ locationText }}</p>
      <p>
        {{ words.urgent.by(from ? feed.senderOf(from) : item.by, clock(item.at).slice(0, 5)) }}
        <template v-if="recipients.length">· {{ words.urgent.to(recipients.join('、')) }}</template>
      </p>
      <p v-for="m in newerMessages" :key="m.id" class="later">
        <b>{{ words.urgent.later_message(clock(m.at), quote(m)) }}</b>
      </p>
      <p v-if="inbox.later.more && !newerOrder">{{ words.urgent.more_later }}</p>
      <p v-if="unconfirmedNames" data-testid="missing">{{ words.urgent.who }}{{ unconfirmedNames }}</p>
      <OrderList :orders="stillStanding" />
      <MoreBelow />
    </div>
    <div :key="`reply ${item.id}`" class="reply">
      <HeadCount v-if="item.kind === 'order'" ref="headCount" :order="item.id" with-confirmation />
      <button class="confirm" data-testid="confirm" @click="confirm">{{ buttonLabel }}</button>
    </div>
    <UrgentKeys />
  </section>
</template>

<style scoped>.reply { flex: none; display: flex; flex-direction: column; gap: .4rem; } .confirm { flex: 1 1 auto; }</style>
