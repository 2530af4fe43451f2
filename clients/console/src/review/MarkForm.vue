<script setup lang="ts">
import { computed, watch } from 'vue'
import { attempt, explainKeyed } from '../ui/fault'
import { useDraft } from '../ui/draft'
import { clock } from '../ui/time'
import { post } from '../wire/http'
import { newID } from '../wire/id'
import type { ID } from '../wire/types'
import type { Player } from './player/player'

/** Adds a note to the moment at which its writer began to type, since the player may run on. */
const props = defineProps<{ timeline: ID; player: Player }>()
const emit = defineEmits<{ added: [] }>()
const [text, draft] = useDraft(`mark ${props.timeline}`, () => '')
const [begun, moment] = useDraft<{ at: number; key: ID } | undefined>(`mark's moment ${props.timeline}`, () => undefined)
const begin = () => ({ at: Math.ceil(props.player.at.value), key: newID() })
watch(text, (now) => {
  begun.value = now ? begun.value ?? begin() : undefined
}, { flush: 'sync' })
const time = computed(() => clock(begun.value?.at ?? Math.floor(props.player.at.value / 1000) * 1000))
const add = () => attempt(async () => {
  if (!begun.value || !text.value.trim()) return
  const sent = text.value
  await post(`/timelines/${props.timeline}/marks`, { at: begun.value.at, text: sent }, begun.value.key)
  if (draft.clearSent(sent)) moment.clear()
  else begun.value = begin() // the next note is already in the field
  emit('added')
}, explainKeyed)
</script>

<template>
  <form class="row mark-form" @submit.prevent="add">
    <input
      v-model="text" class="grow" maxlength="2000" :placeholder="$t('review.mark_hint')"
      :aria-label="$t('review.mark_hint')"
      data-testid="review-mark-text"
    />
    <button class="small" :disabled="!text.trim()">{{ $t('review.mark', { at: time }) }}</button>
  </form>
</template>

<style scoped>
.mark-form { flex-wrap: nowrap; padding: var(--space-1) var(--space-2); border-top: 1px solid var(--line); }
input { min-height: 1.8rem; padding-top: .1rem; padding-bottom: .1rem; }
</style>
