<script setup lang="ts">
import type { FileWay, ID } from '../wire/types'
import { useFileWays } from './ways'
import { fileWayText } from './words'

/** What becomes of a sent message's attachments on thin links. It shows nothing on fast links. */
const props = defineProps<{ message: ID; sent: number }>()
const MAX_SHOWN = 4
const ways = useFileWays(() => props.message, () => props.sent)
const worstFirst = (list: FileWay[]) => [...list].sort((a, b) => Number(a.state === 'arrived') - Number(b.state === 'arrived'))
</script>

<template>
  <small v-if="ways.length" class="file-ways" data-testid="file-ways">
    <span v-for="(w, i) in worstFirst(ways).slice(0, MAX_SHOWN)" :key="i" :class="{ warn: w.state !== 'arrived' }">
      {{ fileWayText(w) }}
    </span>
    <span v-if="ways.length > MAX_SHOWN">…</span>
  </small>
</template>

<style scoped>
.file-ways { display: grid; flex-basis: 100%; }
</style>
