<script setup lang="ts">
import { computed, watch } from 'vue'
import { readable } from '../messages/readable'
import { distance, way, wind } from '../map/geo'
import { clock } from '../ui/time'
import { useVoice } from '../voice/store'
import { lifts } from '../warnings/own'
import { useAccount } from './account'
import { useAsked } from './asked'
import { useFeed } from './feed'
import NoticeScreen from './NoticeScreen.vue'
import { useNotices } from './notices'
import { usePlace } from './place'
import { laterOrder } from './urgent'
import UrgentKeys from './UrgentKeys.vue'
import { words } from './words'
import DrillMark from './DrillMark.vue'

const AGAIN_MS = 5000
const asked = useAsked()
const account = useAccount()
const feed = useFeed()
const place = usePlace()
const u = computed(() => asked.list[0])
const text = computed(() =>
  (u.value.kind === 'alert' ? words.value.urgent.alarm(feed.senderOf(u.value.from)) : readable(u.value.text, feed.nameOf)))
const where = computed(() => {
  const at = u.value.place
  if (!at) return u.value.kind === 'alert' ? words.value.urgent.no_place : ''
  if (!place.here) return `${at.lat.toFixed(5)}, ${at.lon.toFixed(5)}`
  const w = way(place.here, at)
  return `${words.value.team.winds[wind(w.bearing)]} ${distance(w.metres)}`
})
const from = computed(() => u.value.from ?? feed.messages.get(u.value.message ?? '')?.from)
const later = computed(() => laterOrder(u.value, feed.orders.values(), account.unit))
const away = computed(() => asked.lists.find((l) => l.order.id === u.value.id)?.away.join('、'))
const button = computed(() => { const w = words.value.urgent; return u.value.kind === 'order' ? w.confirm : u.value.kind === 'alert' ? w.seen : w.sign })
const title = computed(() => (u.value.kind === 'notice' ? words.value.notice.kinds[u.value.notice!.kind] : words.value.urgent[u.value.kind]))

/** Sounds and shakes until it is confirmed: the phone may be in a pocket. */
watch(() => asked.list[0]?.id, (id, _, stopped) => {
  if (!id) return
  const call = () => { useVoice().tones.sound('ring'); navigator.vibrate?.([400, 150, 400]) }
  call()
  void useNotices().show(id, (u.value.drill ? `${words.value.urgent.drill} ` : '') + title.value, text.value).catch(() => undefined)
  if (u.value.notice && lifts(u.value.notice)) return // good news sounds once
  const timer = setInterval(call, AGAIN_MS)
  stopped(() => clearInterval(timer))
}, { immediate: true })
</script>

<template>
  <NoticeScreen v-if="u.notice" :key="u.id" :notice="u.notice" :more="asked.list.length - 1" asks @done="asked.confirm(u)" />
  <section v-else class="urgent night" :class="u.kind" role="alertdialog" :aria-label="title" data-testid="urgent">
    <div class="said">
      <p class="kind">
        <DrillMark :drill="u.drill" /><b>{{ title }}</b>
        <span v-if="asked.list.length > 1">{{ words.urgent.more(asked.list.length - 1) }}</span>
      </p>
      <p v-if="later" data-testid="later-order">
        <b>{{ words.urgent.later(clock(later.start).slice(0, 5), later.order ?? '') }}</b>
      </p>
      <p class="text">{{ text }}</p>
      <p v-if="u.kind === 'alert' && u.text">{{ u.text }}</p>
      <p v-if="where">{{ where }}</p>
      <p>
        {{ words.urgent.by(from ? feed.senderOf(from) : u.by, clock(u.at).slice(0, 5)) }} ·
        {{ words.urgent.to(u.groups.map(feed.nameOf).join('、')) }}
      </p>
      <p v-if="away" data-testid="missing">{{ words.urgent.who }}{{ away }}</p>
    </div>
    <button class="confirm" data-testid="confirm" @click="asked.confirm(u)">{{ button }}</button>
    <UrgentKeys />
  </section>
</template>
