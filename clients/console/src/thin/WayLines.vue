<script setup lang="ts">
import { computed } from 'vue'
import type { Attachment, ID, WayRequest } from '../wire/types'
import { useWays, type Question } from './ways'
import { draftFileTexts, isDoubtful, wayText, wayWords, worstFirst } from './words'

/**
 * The way and the wait of a draft, or of something sent. It shows nothing on fast links. `part` names what the wait is
 * for, if only a part crosses. A draft's wait is that of its text, so its `files` get lines of their own.
 */
const props = defineProps<{ of?: WayRequest | Question | ID; files?: Attachment[]; part?: string; sent?: number }>()
const MAX_SHOWN = 3
const ways = useWays(() => props.of, () => props.sent)
const partName = computed(() => (props.files?.length ? wayWords.value.file.text : props.part))
</script>

<template>
  <small v-if="ways.length" class="thin-ways" data-testid="ways">
    <span v-for="w in worstFirst(ways).slice(0, MAX_SHOWN)" :key="w.site" :class="{ doubtful: isDoubtful(w) }">
      {{ partName ? wayWords.file.on_its_way(partName, wayText(w)) : wayText(w) }}
    </span>
    <span v-if="ways.length > MAX_SHOWN">{{ wayWords.more(ways.length - MAX_SHOWN) }}</span>
    <span v-for="text in draftFileTexts(files ?? [])" :key="text">{{ text }}</span>
  </small>
</template>

<style scoped>
.thin-ways { display: grid; flex-basis: 100%; } .doubtful { font-weight: 700; }
</style>
