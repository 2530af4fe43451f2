<script setup lang="ts">
import { useCard } from '../card/store'
import { startDrag } from '../groups/move'
import { useRecord } from '../record/store'
import type { Num } from '../wire/types'

/** A person's name. A click opens their card, and a drag takes them to another group, out of `group` if that is set. */
defineProps<{ unit?: Num; name?: string; group?: Num }>()
const [card, record] = [useCard(), useRecord()]
</script>

<template>
  <span
    v-if="unit && record.units.has(unit)" role="button" tabindex="0" draggable="true" :data-testid="`name-${unit}`"
    @click="card.open(unit)" @keydown.enter="card.open(unit)" @dragstart="startDrag($event, [unit], group)"
  >
    <slot>{{ name ?? record.nameOf(unit) }}</slot>
  </span>
  <span v-else>{{ name ?? record.nameOf(unit) }}</span>
</template>

<style scoped>[role=button] { cursor: pointer; } [role=button]:hover { color: var(--accent); }</style>
