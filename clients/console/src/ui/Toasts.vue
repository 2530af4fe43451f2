<script setup lang="ts">
import Icon from './Icon.vue'
import TechnicalDetail from './TechnicalDetail.vue'
import { dismiss, toasts } from './toast'
</script>

<template>
  <div class="toasts noprint" role="status" aria-live="polite">
    <template v-for="t in toasts" :key="t.id">
      <p v-if="t.undo" class="row">
        <span class="grow">{{ t.text }}</span>
        <button class="small primary" data-testid="undo" @click="t.undo">{{ $t('ui.undo') }}</button>
      </p>
      <button v-else :class="t.kind" @click="dismiss(t.id)"><Icon v-if="t.kind !== 'info'" name="warn" /> {{ t.text }}</button>
      <TechnicalDetail :text="t.detail" folded />
    </template>
  </div>
</template>

<style scoped>
.toasts { position: fixed; left: 4.5rem; bottom: 5rem; display: grid; gap: .4rem; z-index: 50; width: 16.5rem; }
p, details { margin: 0; padding: .35rem var(--space-3); border-radius: var(--round); }
.toasts > * { background: var(--on); white-space: normal; text-align: left; box-shadow: 0 4px 16px var(--shade); }
.toasts > .warn { border-color: var(--wait); background: var(--wait-bg); }
.toasts > .error { border-color: var(--bad); background: var(--bad-bg); }
</style>
