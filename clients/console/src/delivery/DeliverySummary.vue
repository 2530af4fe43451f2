<script setup lang="ts">
import { computed, ref } from 'vue'
import type { Counts } from '../wire/types'
import DeliveryMark from './DeliveryMark.vue'
import { deliveryStates, meantOf, worstOf, type UnreachedLine } from './delivery'
import { deliveryWords } from './words'

const props = defineProps<{ tally: Counts; unreached?: UnreachedLine[]; needsConfirmation?: boolean }>()
defineSlots<{ action?: (props: { who: UnreachedLine }) => unknown }>()

const shownAtFirst = 3
const unfolded = ref(false)
const named = computed(() => (props.unreached ?? []).slice(0, unfolded.value ? undefined : shownAtFirst))
const folded = computed(() => (props.unreached?.length ?? 0) - named.value.length)
const states = computed(() => deliveryStates.filter((state) => props.tally[state]))
const worst = computed(() => (named.value.length ? 'unreachable' : worstOf(props.tally)))
</script>

<template>
  <div class="summary" :data-delivery-worst="worst">
    <ul v-if="named.length">
      <li v-for="who in named" :key="who.key" :data-unreached="who.key">
        <b>{{ who.name }}</b>
        <DeliveryMark state="unreachable" :reason="who.reason" />
        <span>{{ who.advice }}</span>
        <slot name="action" :who="who"></slot>
      </li>
      <li v-if="folded">
        <button class="plain small" @click="unfolded = true">{{ deliveryWords.more(folded) }}</button>
      </li>
    </ul>
    <p v-if="states.length">
      <DeliveryMark
        v-for="state in states" :key="state" :state="state" :count="tally[state]" :needs-confirmation="needsConfirmation"
      />
      <small>{{ deliveryWords.meant(meantOf(tally)) }}</small>
    </p>
  </div>
</template>

<style scoped>
ul { list-style: none; margin: 0 0 .3rem; padding: 0; display: grid; gap: .2rem; }
li, p { display: flex; flex-wrap: wrap; gap: .2rem .4rem; align-items: baseline; margin: 0; }
small { color: var(--dim); }
</style>
