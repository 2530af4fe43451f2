<script setup lang="ts">
import { computed } from 'vue'
import TechnicalDetail from '../ui/TechnicalDetail.vue'
import { explainWhy } from './why'

/** Says why a device fails. The Chinese page folds an English message away, for technicians. */
const { message } = defineProps<{ message: string }>()
const cause = computed(() => explainWhy(message))
</script>

<template>
  <div class="cause" data-testid="fault-cause">
    <span :title="$i18n.locale === 'en' ? message : undefined">{{ cause.text }}</span>
    <TechnicalDetail :text="cause.detail" />
  </div>
</template>

<style scoped>.cause { overflow-wrap: anywhere; }</style>
