<script setup lang="ts">
import { onUnmounted } from 'vue'
import Modal from '../ui/Modal.vue'
import ChainPanel from './ChainPanel.vue'
import { useReports } from './store'

/** The chosen incident's reports, over the working screen. */
const emit = defineEmits<{ close: [] }>()
const reports = useReports()
onUnmounted(() => { reports.reviewing = undefined })
</script>

<template>
  <Modal :title="$t('reports.title')" wide @close="emit('close')">
    <ChainPanel v-if="reports.shown" :key="reports.shown.incident.id" :of="reports.shown" />
    <p v-else class="empty">{{ $t('ui.loading') }}</p>
  </Modal>
</template>
