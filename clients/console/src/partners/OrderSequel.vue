<script setup lang="ts">
import { computed } from 'vue'
import { disclosedText } from '../messages/own'
import { stamp } from '../ui/time'
import type { DisclosedMessage } from '../wire/types'
import { withMark } from './mark'
import { isSame, ordersAfter } from './orders'

/** Counts what has followed an order, and quotes it unless it is all above: a correction may have been put away. */
const props = defineProps<{ after: DisclosedMessage; among: DisclosedMessage[]; above: DisclosedMessage[] }>()
const MOST = 8
const later = computed(() => ordersAfter(props.after, props.among))
const isAbove = (m: DisclosedMessage) => props.above.some((shown) => isSame(m, shown))
const quoted = computed(() => (later.value.every(isAbove) ? [] : later.value.slice(-MOST)))
</script>

<template>
  <b v-if="later.length">{{ $t('partners.later_orders', { n: later.length }) }}</b>
  <b v-for="m in quoted" :key="m.id">▸ {{ stamp(m.at) }} {{ withMark(m, disclosedText(m)) }}</b>
</template>

<style scoped>b { display: block; }</style>
