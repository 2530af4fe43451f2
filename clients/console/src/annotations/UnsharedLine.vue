<script setup lang="ts">
import { computed } from 'vue'
import { useReading } from '../warnings/reading'
import type { ID, List } from '../wire/types'

/** Names the sites that haven't yet said that they have an annotation. */
const props = defineProps<{ id: ID }>()
const { value: sites } = useReading<List<{ name: string; has: boolean }>>(() => `/annotations/${props.id}/sites`)
const names = computed(() => sites.value?.items?.filter((s) => !s.has).map((s) => s.name).join('、'))
</script>

<template>
  <b v-if="names" class="warn" data-testid="annotation-unshared"> · {{ $t('annotations.unshared', { names }) }}</b>
</template>
