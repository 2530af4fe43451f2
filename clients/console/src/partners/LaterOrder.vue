<script setup lang="ts">
import { computed } from 'vue'
import { stamp } from '../ui/time'
import type { DisclosedMessage } from '../wire/types'
import { withMark } from './mark'
import { orderAfter } from './orders'

/** Keeps a correction beside the order that it corrects, even when the correction has been put away. */
const props = defineProps<{ after: DisclosedMessage; among: DisclosedMessage[] }>()
const later = computed(() => orderAfter(props.after, props.among))
</script>

<template>
  <b v-if="later">{{ $t('partners.later_order', { at: stamp(later.at), text: withMark(later, later.text) }) }}</b>
</template>

<style scoped>b { display: block; }</style>
