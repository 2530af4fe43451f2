<script setup lang="ts">
import { computed } from 'vue'
import { disclosedText } from '../messages/own'
import { now, stamp } from '../ui/time'
import type { DisclosedMessage, Picture } from '../wire/types'
import { seen } from './drafts'
import OrderSequel from './OrderSequel.vue'
import { withMark } from './mark'
import { once, standingOrders, urgentWithGroups } from './orders'

/** Keeps orders, flash messages and the duty room's messages above everything else, until they are put away. */
const props = defineProps<{ picture: Picture }>()
const MOST = 3
const RECENT_MS = 3600e3
const urgent = computed(() => urgentWithGroups(props.picture))
const news = computed(() => {
  const [messages, direct] = [urgent.value, props.picture.direct ?? []]
  const orders = standingOrders(messages, now.value)
  const isNews = (m: DisclosedMessage) =>
    now.value - m.at < RECENT_MS || (!!m.calls_off && orders.every((order) => order.at < m.at))
  const others = [...messages.filter((m) => m.flash && !m.order && isNews(m)), ...direct]
  const latestOrder = [...orders, ...direct].filter((m) => m.order && !m.exercise).sort((a, b) => b.at - a.at)[0]
  const rank = (m: DisclosedMessage) => (m.exercise ? 3 : 0) + (m === latestOrder ? 0 : 1) + (m.flash ? 0 : 1)
  return [...orders, ...once(others.filter((m) => !m.guest))]
    .filter((m) => !seen.has(m.id)).sort((a, b) => rank(a) - rank(b) || b.at - a.at)
})
</script>

<template>
  <!-- The key scrolls a new first card into view. -->
  <div v-if="news.length" :key="news[0].id" class="scroll col news" role="alert" tabindex="0" data-testid="picture-news">
    <div v-for="(m, i) in news.slice(0, MOST)" :key="m.id" class="row" :class="{ flash: m.flash }">
      <b class="grow">
        {{ withMark(m, disclosedText(m)) }} <small>{{ stamp(m.at) }} {{ m.name }}</small>
        <OrderSequel :after="m" :among="[...urgent, ...picture.direct ?? []]" :above="news.slice(0, i)" />
      </b>
      <button class="small" @click="seen.add(m.id)">{{ $t('partners.put_away') }}</button>
    </div>
  </div>
  <b v-if="news.length > MOST" role="status">{{ $t('partners.more_news', { n: news.length - MOST }) }}</b>
</template>

<style scoped>
.news { flex: none; max-height: 40vh; gap: var(--space-1); }
.row { flex: none; padding: var(--space-2) var(--space-3); border-radius: var(--round); background: var(--talk-bg); }
.flash { background: var(--alarm); color: var(--alarm-ink); }
button { color: var(--text); }
.grow { flex-basis: 0; overflow-wrap: anywhere; }
</style>
