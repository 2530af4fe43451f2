<script setup lang="ts">
import { ref, watch } from 'vue'
import { attempt } from '../ui/fault'
import { release, source } from '../wire/http'

/** Plays a notice's recording. */
const props = defineProps<{ hash: string }>()
const url = ref<string>()
watch(() => props.hash, (hash, _, onCleanup) => {
  onCleanup(() => release(url.value))
  void attempt(async () => { url.value = await source(`/files/${hash}?type=audio/wav`) })
}, { immediate: true })
</script>

<template><audio :src="url" controls preload="metadata" :aria-label="$t('warnings.voice.title')"></audio></template>
