<script setup lang="ts">
import { useFeed } from './feed'
import { words } from './words'

/** Labels an item 演练 (exercise). While the site runs an exercise, other items are labelled 非演练 (real). */
defineProps<{ drill: boolean }>()
const feed = useFeed()
</script>

<template>
  <b v-if="drill" class="drill" data-testid="drill">{{ words.urgent.drill }}</b>
  <b v-else-if="feed.exercise" class="drill real" data-testid="real">{{ words.urgent.real }}</b>
</template>

<style scoped>.real { background: var(--alarm-ink); color: var(--alarm); }</style>
