<script setup lang="ts">
import { computed } from 'vue'
import { useSession } from '../session/store'
import { stamp } from '../ui/time'
import type { Num } from '../wire/types'
import { server, usePhones } from './store'

/** Shows from where a unit's telephone is registered, or why its registration failed. */
const props = defineProps<{ unit: Num }>()
const phones = usePhones()
const session = useSession()
const state = computed(() => phones.of(props.unit))
const bindings = computed(() => state.value?.at ?? [])
const severalNodes = computed(() => (session.site?.nodes.length ?? 0) > 1)
</script>

<template>
  <div v-if="phones.loaded" class="state" :data-testid="`phone-${unit}`" :data-registered="bindings.length > 0">
    <div v-for="a in bindings" :key="a.from + a.node" class="good">● {{ $t('phones.at', { from: a.from, transport: a.transport }) }}<template
      v-if="severalNodes"
    > {{ $t('phones.at_node', { node: a.node }) }}</template>
    </div>
    <div v-if="state?.failed" :class="bindings.length ? 'dim' : 'bad'">
      {{ $t(bindings.length ? 'phones.failed_before' : 'phones.failed', {
        at: stamp(state.failed.at), from: state.failed.from, why: $t(`phones.why.${state.failed.why}`),
      }) }}
    </div>
    <div v-else-if="!bindings.length" class="dim">{{ $t('phones.never', { server: server(session.site) }) }}</div>
  </div>
</template>

<style scoped>.state { max-width: 34rem; }</style>
