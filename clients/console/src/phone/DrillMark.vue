<script setup lang="ts">
import { useFeed } from './feed'
import { words } from './words'

/** Says 演练 on a thing of an exercise, and 非演练 on any other while the site has an exercise. */
defineProps<{ drill: boolean }>()
const feed = useFeed()
</script>

<template>
  <b v-if="drill" class="drill" data-testid="drill">{{ words.urgent.drill }}</b>
  <b v-else-if="feed.exercise" class="drill real" data-testid="real">{{ words.urgent.real }}</b>
</template>

<style scoped>.real { background: var(--alarm-ink); color: var(--alarm); }</style>
