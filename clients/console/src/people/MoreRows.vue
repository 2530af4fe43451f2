<script setup lang="ts">
/** Ends a long list of people, and shows more of it on a click. */
defineProps<{ of: number }>()
const shown = defineModel<number>({ required: true })
</script>

<template>
  <li v-if="of > shown">
    <button class="small" @click="shown *= 2">{{ $t('people.more_rows', { n: of - shown }) }}</button>
  </li>
</template>
