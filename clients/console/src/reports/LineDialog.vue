<script setup lang="ts">
import { ref } from 'vue'
import { visible } from '../input/text'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'

/** Asks for one line, and stays open if that can't be saved. */
const props = defineProps<{ title: string; label: string; start?: string; optional?: boolean; save: (text: string) => Promise<unknown> }>()
const emit = defineEmits<{ close: [] }>()
const text = ref(props.start ?? '')
async function submit() {
  if (await attempt(() => props.save(visible(text.value)))) emit('close')
}
</script>

<template>
  <Modal :title="title" @close="emit('close')">
    <form id="report-line" class="form" @submit.prevent="submit">
      <label class="field"><span>{{ label }}</span><input v-model="text" autofocus :maxlength="optional ? 500 : 40" data-testid="line" /></label>
    </form>
    <template #actions>
      <button form="report-line" class="primary" data-testid="line-save" :disabled="!optional && !text.trim()">{{ title }}</button>
    </template>
  </Modal>
</template>
