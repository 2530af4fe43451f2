<script setup lang="ts">
import { computed } from 'vue'
import { alertWords } from '../alerts/words'
import HelpNumbers from './HelpNumbers.vue'
import { useOutbox } from './outbox/store'
import { words } from './words'

/** Shown when the site refuses this phone. It says that alerts reach nobody, and lists numbers to call. */
const outbox = useOutbox()
const hasUnsentAlert = computed(() => outbox.items.some((i) => i.task.kind === 'alert' && i.state !== 'held'))
</script>

<template>
  <div class="raised" role="alert" data-testid="sos-refused">
    <b>{{ hasUnsentAlert ? alertWords.nobody + alertWords.call : words.alarm.shut_out }}</b>
    <HelpNumbers />
  </div>
</template>
