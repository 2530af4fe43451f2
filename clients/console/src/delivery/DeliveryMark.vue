<script setup lang="ts">
import type { DeliveryState } from '../wire/types'
import { toneOf } from './delivery'
import { deliveryWords } from './words'

defineProps<{
  state: DeliveryState; count?: number; reason?: string; needsConfirmation?: boolean; unverified?: boolean
}>()

const signs: Record<DeliveryState, string> = { waiting: '…', sent: '→', delivered: '✓', confirmed: '✓✓', unreachable: '✕' }
</script>

<template>
  <span class="delivery" :class="toneOf(state, needsConfirmation)" :data-delivery="state">
    <span aria-hidden="true">{{ unverified ? '?' : signs[state] }}</span>
    {{
      unverified ? deliveryWords.unverified : deliveryWords.state[state]
    }}{{ count === undefined ? '' : ` ${count}` }}{{ reason ? ` · ${reason}` : '' }}
  </span>
</template>

<style scoped>
.delivery { display: inline-block; border: 1px solid; border-radius: .8rem; padding: .05rem .6rem; font-size: .88rem; }
.good { color: var(--talk); }
.warn { color: var(--wait); }
.bad { color: var(--bad); background: var(--bad-bg); font-weight: 600; }
</style>
