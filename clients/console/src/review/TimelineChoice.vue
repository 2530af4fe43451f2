<script setup lang="ts">
import { day } from '../ui/time'
import type { Timeline } from '../wire/types'
import { chosenTimeline } from './open'

defineProps<{ list: Timeline[] }>()
const emit = defineEmits<{ create: [] }>()
</script>

<template>
  <select v-if="list.length" v-model="chosenTimeline" :aria-label="$t('nav.review')" data-testid="review-choice">
    <option :value="undefined" disabled>{{ $t('review.choose') }}</option>
    <option v-for="x in list" :key="x.id" :value="x.id">
      {{ day(x.from) }} {{ $t(`review.about.${x.kind}`) }} {{ x.title }}
    </option>
  </select>
  <button class="small" data-testid="review-new" @click="emit('create')">{{ $t('review.new') }}</button>
</template>

<style scoped>select { max-width: 22rem; }</style>
