<script setup lang="ts">
import { computed } from 'vue'
import { usePeople } from '../people/store'
import type { WaitingAbove } from '../wire/types'

/** Names a township's people whom its county warns, and who are still to be reached. */
const { count, waiting } = defineProps<{ count: number; waiting: WaitingAbove[] }>()
const stateOf = (p: WaitingAbove) => (p.stuck ? 'stuck' : p.reached ? 'unconfirmed' : 'unreached')
const people = usePeople()
void people.load().catch(() => undefined) // without the address book the names stand alone
/** The township must call those whom the county can't reach, so they come with their numbers. */
const labelOf = (p: WaitingAbove) => [p.name, ...(p.stuck ? people.mobilesOf(p.unit) : [])].join(' ')
const lines = computed(() => (['stuck', 'unreached', 'unconfirmed'] as const)
  .map((state) => ({ state, names: waiting.filter((p) => stateOf(p) === state).map(labelOf) }))
  .filter((line) => line.names.length))
</script>

<template>
  <div class="above" data-testid="warned-above">
    <p>{{ $t('warnings.warned_above', { n: count }) }}</p>
    <p v-for="{ state, names } in lines" :key="state" :class="state === 'stuck' ? 'bad' : 'warn'">
      <b>{{ $t(`warnings.above_state.${state}`, { n: names.length }) }}</b> {{ names.join('、') }}
    </p>
  </div>
</template>

<style scoped>.above { flex-basis: 100%; } p { margin: 0; }</style>
