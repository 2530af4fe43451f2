<script setup lang="ts">
import { stamp } from '../ui/time'
import type { DisclosedMessage } from '../wire/types'
import { withMark } from './mark'

/** Some of a picture's messages, the newest first. */
defineProps<{ list: DisclosedMessage[] }>()
</script>

<template>
  <p v-for="m in [...list].reverse()" :key="m.id">
    <span class="dim">{{ stamp(m.at) }} {{ m.name }}</span><br />{{ withMark(m, m.text) }}
    <span v-if="m.files" class="dim">{{ $t('partners.files', { n: m.files }) }}</span>
  </p>
  <p v-if="!list.length" class="dim">{{ $t('partners.no_messages') }}</p>
</template>

<style scoped>p { margin: var(--space-2) 0 var(--space-1); white-space: pre-wrap; }</style>
