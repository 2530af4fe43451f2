<script setup lang="ts">
import { computed } from 'vue'
import type { PartnerInfo } from '../wire/types'

/** How a partner is connected. */
const props = defineProps<{ partner: PartnerInfo }>()
const status = computed((): [key: string, tone: string] => {
  const { link, invited } = props.partner
  if (!link) return props.partner.away ? ['away', 'warn'] : ['account', 'good']
  if (link.up) return ['up', 'good']
  return invited ? ['invited', 'warn'] : [link.fault ?? 'down', 'bad']
})
</script>

<template>
  <span class="chip" :class="status[1]">{{ $t(`partners.link.${status[0]}`) }}</span>
</template>
