<script setup lang="ts">
import type { Level } from './level'

/** The heading of a status page, with the overall verdict. `failed` is a loading error to show instead. */
defineProps<{ title: string; id: string; level: Level; mark?: string; text?: string; failed?: string | false }>()
</script>

<template>
  <header class="verdict" :class="failed ? 'bad' : level" role="status" :data-verdict="id">
    <h2>{{ title }}</h2>
    <span v-if="failed">{{ failed }}</span>
    <span v-else-if="text"><b v-if="mark">{{ mark }}</b> {{ text }}</span>
  </header>
</template>
