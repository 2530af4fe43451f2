<script setup lang="ts">
import { stamp } from '../ui/time'
import DrillMark from './DrillMark.vue'
import { useFeed } from './feed'
import type { Standing } from './open'
import { groupNames, quoteLater } from './quote'
import { shownText } from './text'
import { words } from './words'

/** Standing orders in full, each with its later texts. Those may correct it, even if they were called off. */
defineProps<{ orders: Standing[] }>()
defineSlots<{ default?: (props: { order: Standing }) => unknown }>()
const feed = useFeed()
const minute = (ms: number) => stamp(ms).slice(0, -3)
/** Prefers the message's text, since an order's own text may be cut short. */
const wholeText = (x: Standing) => shownText({ text: feed.messages.get(x.message ?? '')?.text ?? x.text })
</script>

<template>
  <div v-for="x in orders" :key="x.id" class="standing-order">
    <p>
      <DrillMark :drill="!!x.exercise" />{{ words.urgent.order }} {{ minute(x.at) }}
      <template v-if="groupNames(x.groups).length">· {{ words.urgent.to(groupNames(x.groups).join('、')) }}</template>
    </p>
    <p class="words">{{ wholeText(x) }}</p>
    <p v-for="l in x.later.texts" :key="l.id">
      <b>{{ words.urgent.later_message(minute(l.at), quoteLater(l, x.groups)) }}</b>
    </p>
    <p v-if="x.later.more">{{ words.urgent.more_later }}</p>
    <slot :order="x"></slot>
  </div>
</template>

<style scoped>
.standing-order { margin: .6rem 0; padding-left: .6rem; border-left: .3rem solid; overflow-wrap: anywhere; }
p { margin: .2rem 0; }
.words { font-size: 1.2rem; font-weight: 700; white-space: pre-wrap; }
</style>
