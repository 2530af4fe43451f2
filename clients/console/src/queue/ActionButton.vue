<script setup lang="ts">
import { attempt } from '../ui/fault'
import type { Action } from './matter'

const { action } = defineProps<{ action: Action }>()
const act = () => attempt(async () => { await action.run() })
</script>

<template>
  <button class="small" :class="{ danger: action.ends }" :title="action.hint" :data-testid="action.testid" @click="act">
    {{ action.label }}
  </button>
</template>
