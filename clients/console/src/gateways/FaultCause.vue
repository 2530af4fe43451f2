<script setup lang="ts">
import { computed } from 'vue'
import { explainWhy } from './why'

/** Says why a device fails. The Chinese page folds an English message away, for technicians. */
const { message } = defineProps<{ message: string }>()
const cause = computed(() => explainWhy(message))
</script>

<template>
  <div class="cause" data-testid="fault-cause">
    <span :title="message">{{ cause.text }}</span>
    <details v-if="cause.detail" :open="$i18n.locale === 'en'">
      <summary>{{ $t('ui.technical_detail') }}</summary>{{ cause.detail }}
    </details>
  </div>
</template>

<style scoped>.cause { overflow-wrap: anywhere; } summary { cursor: pointer; width: fit-content; }</style>
