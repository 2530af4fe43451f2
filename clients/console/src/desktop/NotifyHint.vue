<script setup lang="ts">
import { attempt } from '../ui/fault'
import { useNotify } from './store'

/** Offers notifications once, when something has arrived that would have caused one. */
const notify = useNotify()
</script>

<template>
  <div v-if="notify.missed" class="hint noprint" role="status" data-testid="notify-hint">
    <span class="grow">{{ $t('notify.hint', { what: notify.missed }) }}</span>
    <button class="primary" data-testid="notify-yes" @click="attempt(notify.ask)">{{ $t('notify.enable') }}</button>
    <button @click="notify.dismiss">{{ $t('notify.no') }}</button>
  </div>
</template>

<style scoped>.hint { display: flex; gap: .6rem; align-items: center; padding: .3rem .8rem; background: var(--on); }</style>
