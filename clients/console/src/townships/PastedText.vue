<script setup lang="ts">
import { ref } from 'vue'

/** A field for a code or a reply, which is pasted or read from a file. */
defineProps<{ label: string; testid: string }>()
const text = defineModel<string>({ required: true })
const MAX_FILE = 4_000_000
const tooLarge = ref(false)
async function read(event: Event): Promise<void> {
  const file = (event.target as HTMLInputElement).files?.[0]
  tooLarge.value = !!file && file.size > MAX_FILE
  if (file && !tooLarge.value) text.value = await file.text()
}
</script>

<template>
  <label class="field">
    <span>{{ label }}</span>
    <textarea v-model="text" rows="3" required spellcheck="false" autocomplete="off" :data-testid="testid"></textarea>
  </label>
  <label class="field">
    <span>{{ $t('townships.choose_file') }}</span>
    <input type="file" accept=".txt" :data-testid="`${testid}-file`" @change="read" />
    <b v-if="tooLarge" class="warn" role="alert">{{ $t('townships.file_too_large') }}</b>
  </label>
</template>

<style scoped>textarea { word-break: break-all; }</style>
