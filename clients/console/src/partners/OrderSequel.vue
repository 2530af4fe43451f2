<script setup lang="ts">
import { computed } from 'vue'
import { stamp } from '../ui/time'
import type { DisclosedMessage } from '../wire/types'
import { withMark } from './mark'
import { isSame, ordersAfter } from './orders'

/** Counts what has followed an order, and quotes what isn't shown above it: a correction may have been put away. */
const props = defineProps<{ after: DisclosedMessage; among: DisclosedMessage[]; above: DisclosedMessage[] }>()
const MOST = 8
const later = computed(() => ordersAfter(props.after, props.among))
const quoted = computed(() => later.value.filter((m) => !props.above.some((shown) => isSame(m, shown))).slice(-MOST))
</script>

<template>
  <b v-if="later.length">{{ $t('partners.later_orders', { n: later.length }) }}</b>
  <b v-for="m in quoted" :key="m.id">▸ {{ stamp(m.at) }} {{ withMark(m, m.text) }}</b>
</template>

<style scoped>b { display: block; }</style>
