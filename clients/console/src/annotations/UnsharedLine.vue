<script setup lang="ts">
import { computed } from 'vue'
import { useReading } from '../warnings/reading'
import type { AnnotationSite, ID, List } from '../wire/types'

/** Names the sites that haven't yet said that they have an annotation. */
const props = defineProps<{ id: ID }>()
const { value: sites } = useReading<List<AnnotationSite>>(() => `/annotations/${props.id}/sites`)
const lacking = (sketched: boolean) => computed(() => sites.value?.items
  ?.filter((s) => !s.has && (s.why === 'sketch') === sketched).map((s) => s.name).join('、'))
const [names, rough] = [lacking(false), lacking(true)]
</script>

<template>
  <b v-if="names" class="warn" data-testid="annotation-unshared"> · {{ $t('annotations.unshared', { names }) }}</b>
  <span v-if="rough" data-testid="annotation-sketched"> · {{ $t('annotations.sketched', { names: rough }) }}</span>
</template>
