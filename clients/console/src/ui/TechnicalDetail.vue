<script setup lang="ts">
/** A program's own English words, for technicians. A Chinese page folds them away, and a toast does on any page. */
const { text = '', folded } = defineProps<{ text?: string; folded?: boolean }>()
</script>

<template>
  <details v-if="text" :open="!folded && $i18n.locale === 'en'">
    <summary>{{ $t('ui.technical_detail') }}</summary>{{ text }}
  </details>
</template>

<style scoped>
details { white-space: pre-line; overflow-wrap: anywhere; } summary { cursor: pointer; width: fit-content; }
</style>
