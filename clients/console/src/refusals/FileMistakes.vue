<script setup lang="ts">
import TechnicalDetail from '../ui/TechnicalDetail.vue'
import { mistakesIn } from '../ui/fault_file'

/** Says why a server doesn't take its configuration file. */
const { complaints } = defineProps<{ complaints: string }>()
</script>

<template>
  <div data-testid="file-mistakes">
    <div v-for="mistake in mistakesIn(complaints)" :key="mistake">{{ mistake }}</div>
    <TechnicalDetail :text="complaints" />
  </div>
</template>
