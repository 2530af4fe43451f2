<script setup lang="ts" generic="T">
import Icon from '../ui/Icon.vue'

/** One section of the hand-over sheet: its rows, or `none`. The title has the colour of `level` if there are rows. */
defineProps<{
  icon: 'siren' | 'patch' | 'pen' | 'phone' | 'warn'; title: string; rows: readonly T[]; none: string; level?: 'bad' | 'warn'
  /** The rows show the mark of an exercise themselves. */
  marked?: boolean
}>()
defineOptions({ inheritAttrs: false })
/** Every kind of row may belong to an exercise. */
const isExercise = (row: T): boolean => !!(row as { exercise?: string }).exercise
</script>

<template>
  <h3 v-if="rows.length" :class="level"><Icon :name="icon" /> {{ title }}</h3>
  <ul v-bind="$attrs" :class="{ none: !rows.length }">
    <li v-for="(row, i) in rows" :key="i"><b v-if="!marked && isExercise(row)">{{ $t('warnings.drill') }}</b><slot :row="row"></slot></li>
    <li v-if="!rows.length" class="dim">{{ none }}</li>
  </ul>
</template>

<style scoped>
h3 { margin-top: .7rem; } ul { margin: .2rem 0; padding-left: 1.4rem; }
/* Empty sections take one line, so that the rest and the note are visible without scrolling. */
.none { margin: .1rem 0; padding: 0; list-style: none; }
</style>
