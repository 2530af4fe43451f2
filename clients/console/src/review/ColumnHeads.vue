<script setup lang="ts">
/** The head of a table. The names are keys of review.col. */
defineProps<{ names: string[] }>()
</script>

<template>
  <thead><tr><th v-for="name in names" :key="name">{{ $t(`review.col.${name}`) }}</th></tr></thead>
</template>
