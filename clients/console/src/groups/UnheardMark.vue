<script setup lang="ts">
import { clock, now } from '../ui/time'
import type { TalkState } from '../wire/types'

/** Names a radio that talked while the floor was taken. Its user can't know that nobody heard it. */
defineProps<{ of?: TalkState }>()
const SHOWN_MS = 3 * 60_000
</script>

<template>
  <small v-if="of?.unheard_at && now - of.unheard_at < SHOWN_MS" class="warn" role="status" data-testid="unheard">
    {{ $t('groups.unheard', { name: of.unheard, at: clock(of.unheard_at) }) }}
  </small>
</template>
