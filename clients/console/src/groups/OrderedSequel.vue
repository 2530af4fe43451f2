<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import { clock } from '../ui/time'
import type { RollCall } from '../wire/types'
import { MOST_FLASHES, useFlashesAfter } from './flashes'
import { groupsOf } from './orders'

/** Tells an order's recipient of the orders and flash messages that followed it, the latest last. */
const props = defineProps<{ order: RollCall }>()
const record = useRecord()
const flashes = useFlashesAfter(() => props.order)
const lines = computed(() => flashes.value.slice(0, MOST_FLASHES).reverse().map((m) => ({
  id: m.id, at: clock(m.at), who: record.nameOf(m.from), text: m.text,
  groups: groupsOf(props.order).filter((n) => m.to.includes(n)).map(record.nameOf).join('、'),
})))
</script>

<template>
  <b v-for="line in lines" :key="line.id">▸ {{ $t('order.followed_by_flash', line) }}</b>
</template>

<style scoped>b { display: block; overflow-wrap: anywhere; }</style>
