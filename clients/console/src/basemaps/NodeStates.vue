<script setup lang="ts">
import { reasonText } from '../ui/fault'
import type { NodeState } from './status'

defineProps<{ states: NodeState[] }>()
const TONES: Record<NodeState['state'], string> = {
  here: 'good', answers: 'good', unasked: 'dim', copying: 'warn', silent: 'warn', unconfigured: 'warn',
  missing: 'bad', fails: 'bad',
}
</script>

<template>
  <div v-for="s in states" :key="s.node" :class="TONES[s.state]">
    {{ s.node }} · {{ $t(`basemaps.at.${s.state}`, { percent: s.percent }) }}
    <small v-if="s.reason">{{ reasonText(s.reason) }}</small>
    <small v-if="s.words" class="dim">{{ s.words }}</small>
  </div>
</template>
