<script setup lang="ts">
import { onUnmounted } from 'vue'
import Icon from '../ui/Icon.vue'
import { useVideo } from '../video/store'
import type { CallInfo } from '../wire/types'
import { videoNotes } from './video'

/** Says whether a call's picture comes, and which source it is sent. */
defineProps<{ call: CallInfo }>()
onUnmounted(useVideo().follow()) // for the source's name
</script>

<template>
  <p class="row" data-testid="call-video" :data-state="call.video?.state" :data-sending="call.video?.sending">
    <Icon name="camera" />
    <span v-for="n in videoNotes(call)" :key="n.text" :class="{ warn: n.warns }">{{ n.text }}</span>
  </p>
</template>

<style scoped>p { margin: 0; gap: 0 var(--space-2); }</style>
