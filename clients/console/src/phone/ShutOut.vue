<script setup lang="ts">
import { computed } from 'vue'
import { alertWords } from '../alerts/words'
import HelpNumbers from './HelpNumbers.vue'
import { useOutbox } from './outbox/store'
import { words } from './words'

/** Tells the user of a phone that the site refuses that no alert reaches anybody, and whom to telephone. */
const outbox = useOutbox()
const pressed = computed(() => outbox.items.some((i) => i.task.kind === 'alert' && i.state !== 'held'))
</script>

<template>
  <div class="raised" role="alert" data-testid="sos-refused">
    <b>{{ pressed ? alertWords.nobody + alertWords.call : words.alarm.shut_out }}</b>
    <HelpNumbers />
  </div>
</template>
