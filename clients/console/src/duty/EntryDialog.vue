<script setup lang="ts">
import Modal from '../ui/Modal.vue'
import EntryLine from './EntryLine.vue'
const emit = defineEmits<{ close: [] }>()
</script>

<template>
  <Modal :title="$t('duty.write')" wide @close="emit('close')">
    <EntryLine focus @written="(all) => all && emit('close')" />
  </Modal>
</template>
