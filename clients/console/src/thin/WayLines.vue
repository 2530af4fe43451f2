<script setup lang="ts">
import type { Attachment, ID, WayRequest } from '../wire/types'
import { useWays } from './ways'
import { draftFileTexts, isDoubtful, wayText, wayWords, worstFirst } from './words'

/**
 * The way and the wait of a draft, a message or an alert. It shows nothing on fast links. A draft's wait is that of its
 * text, so its `files` get lines of their own.
 */
const props = defineProps<{ of?: WayRequest | ID; files?: Attachment[] }>()
const MAX_SHOWN = 3
const ways = useWays(() => props.of)
</script>

<template>
  <small v-if="ways.length" class="thin-ways" data-testid="ways">
    <span v-for="w in worstFirst(ways).slice(0, MAX_SHOWN)" :key="w.site" :class="{ doubtful: isDoubtful(w) }">
      {{ files?.length ? wayWords.file.on_its_way(wayWords.file.text, wayText(w)) : wayText(w) }}
    </span>
    <span v-if="ways.length > MAX_SHOWN">{{ wayWords.more(ways.length - MAX_SHOWN) }}</span>
    <span v-for="text in draftFileTexts(files ?? [])" :key="text">{{ text }}</span>
  </small>
</template>

<style scoped>
.thin-ways { display: grid; flex-basis: 100%; } .doubtful { font-weight: 700; }
</style>
