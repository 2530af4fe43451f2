<script setup lang="ts">
import { computed } from 'vue'
import { qrPath } from './qr'
const props = defineProps<{ text: string; label: string }>()
const code = computed(() => qrPath(props.text))
</script>

<template>
  <svg class="qr" role="img" :aria-label="label" :viewBox="`0 0 ${code.size} ${code.size}`" shape-rendering="crispEdges" data-testid="qr">
    <rect width="100%" height="100%" /><path :d="code.path" />
  </svg>
</template>

<style scoped>
/* Dark on light in both themes: many phones read no inverted code. */
.qr { width: 100%; height: auto; display: block; } rect { fill: var(--paper); } path { fill: var(--code); }
</style>
