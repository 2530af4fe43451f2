<script setup lang="ts">
import { computed } from 'vue'
import { useStatus } from '../status/store'
import type { Num } from '../wire/types'
import { usePartners } from './store'

/** Names the partners in the groups of a message, an order or a patch, and says what they won't get. */
const props = defineProps<{ to: Num[]; marked: boolean; what: 'message' | 'order' | 'patch'; unsent?: boolean }>()
const [partners, status] = [usePartners(), useStatus()]
/** Why no partner gets it. */
const fault = computed(() => (status.status?.degraded?.includes('no_quorum') ? 'no_quorum' : props.unsent && 'unsent'))
const lines = computed(() => Object.entries(partners.readers(props.to, props.marked))
  .filter(([, names]) => (names as string[]).length)
  .map(([kind, names]) => ({ kind, names: (names as string[]).join('、') })))
</script>

<template>
  <small v-if="fault && lines.length" class="bad">
    {{ $t(`partners.readers.${fault}`, { names: lines.map((x) => x.names).join('、') }) }}
  </small>
  <small
    v-for="{ kind, names } in fault ? [] : lines" :key="kind" :class="kind === 'reached' ? 'warn' : 'bad'"
    :data-testid="`partner-readers-${kind}`"
  >
    {{ $t(`partners.readers.${what}.${kind}`, { names }) }}
  </small>
</template>
