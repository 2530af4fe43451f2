<script setup lang="ts">
import { alertWords, helpNumbers } from '../alerts/words'
import { useAccount } from './account'

/** The telephone numbers to call when no alert gets through. One touch dials. */
const account = useAccount()
</script>

<template>
  <p class="numbers" data-testid="help-numbers" data-always>
    <a v-for="x in helpNumbers(account.duty)" :key="x.number" :href="`tel:${x.number}`" :aria-label="`${alertWords.call} ${x.label}`">
      {{ x.label }}
    </a>
  </p>
</template>
