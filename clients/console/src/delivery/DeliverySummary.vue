<script setup lang="ts">
import { computed, ref } from 'vue'
import type { Counts, DeliveryState } from '../wire/types'
import DeliveryMark from './DeliveryMark.vue'
import { deliveryStates, meantOf, worstOf, type UnreachedLine } from './delivery'
import { deliveryWords } from './words'

const props = defineProps<{
  tally: Counts; unreached?: UnreachedLine[]; needsConfirmation?: boolean
  /** How many more lines come after `unfold`. */
  more?: number
  /** The keys of the lines whose names the page shows anyway. */
  namedAbove?: UnreachedLine['key'][]
}>()
const emit = defineEmits<{ unfold: [] }>()
defineSlots<{ action?: (props: { who: UnreachedLine }) => unknown }>()

const shownAtFirst = 3
/** Thousands of lines at once would freeze the desk. */
const AT_ONCE = 300
const unfolded = ref(0)
const named = computed(() => {
  const all = props.unreached ?? []
  if (unfolded.value) return all.slice(0, unfolded.value)
  return all.filter((who) => !props.namedAbove?.includes(who.key)).slice(0, shownAtFirst)
})
const folded = computed(() => (props.unreached?.length ?? 0) + (props.more ?? 0) - named.value.length)
const unverified = computed(() => props.unreached?.filter((who) => who.unverified).length ?? 0)
const countOf = (state: DeliveryState) => (props.tally[state] ?? 0) - (state === 'unreachable' ? unverified.value : 0)
const states = computed(() => deliveryStates.filter((state) => countOf(state) > 0))
const worst = computed(() => (props.unreached?.length ? 'unreachable' : worstOf(props.tally)))
</script>

<template>
  <div class="summary" :class="{ nameless: !named.length }" :data-delivery-worst="worst">
    <ul v-if="unreached?.length">
      <li v-for="who in named" :key="who.key" :data-unreached="who.key">
        <b>{{ who.name }}</b>
        <DeliveryMark state="unreachable" :reason="who.reason" :unverified="who.unverified" />
        <span>{{ who.advice }}</span>
        <slot name="action" :who="who"></slot>
      </li>
      <li v-if="folded && (named.length || folded > unverified)">
        <button class="plain small more-names" @click="unfolded += AT_ONCE; emit('unfold')">
          {{ named.length ? deliveryWords.more(folded) : deliveryWords.why }}
        </button>
      </li>
    </ul>
    <p v-if="states.length || unverified">
      <DeliveryMark v-if="unverified" state="unreachable" :count="unverified" unverified />
      <DeliveryMark
        v-for="state in states" :key="state" :state="state" :count="countOf(state)"
        :needs-confirmation="needsConfirmation"
      />
      <small>{{ deliveryWords.meant(meantOf(tally)) }}</small>
    </p>
  </div>
</template>

<style scoped>
ul { list-style: none; margin: 0 0 .3rem; padding: 0; display: grid; gap: .2rem; }
li, p { display: flex; flex-wrap: wrap; gap: .2rem .4rem; align-items: baseline; margin: 0; }
.nameless { display: flex; flex-wrap: wrap; gap: 0 .5rem; align-items: baseline; }
.nameless ul { order: 1; margin: 0; }
.more-names.small { min-height: 1.5rem; padding: 0; color: var(--accent); }
small { color: var(--dim); }
</style>
