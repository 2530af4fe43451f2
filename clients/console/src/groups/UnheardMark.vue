<script setup lang="ts">
import { clock, now } from '../ui/time'
import type { TalkState } from '../wire/types'

/** Names the radios that talked while the floor was taken. Their users can't know that nobody heard them. */
defineProps<{ of?: TalkState }>()
const SHOWN_MS = 3 * 60_000
</script>

<template>
  <small v-if="of?.unheard_at && now - of.unheard_at < SHOWN_MS" class="warn" role="status" data-testid="unheard">
    <slot></slot>{{ $t('groups.unheard', { name: of.unheard?.join('、'), at: clock(of.unheard_at) }) }}
  </small>
</template>
