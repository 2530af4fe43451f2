<script setup lang="ts">
import { computed, ref } from 'vue'
import { disclosedText } from '../messages/own'
import { stamp } from '../ui/time'
import type { DisclosedMessage } from '../wire/types'
import { withMark } from './mark'

/** Some of a picture's messages, the newest first. */
const props = defineProps<{ list: DisclosedMessage[] }>()
/** A long list would push the next group off a phone's screen. */
const AT_FIRST = 8
const all = ref(false)
const shown = computed(() => props.list.slice(all.value ? 0 : -AT_FIRST).reverse())
</script>

<template>
  <p v-for="m in shown" :key="m.id">
    <span class="dim">{{ stamp(m.at) }} {{ m.name }}</span><br />{{ withMark(m, disclosedText(m)) }}
    <span v-if="m.files" class="dim">{{ $t('partners.files', { n: m.files }) }}</span>
  </p>
  <button v-if="shown.length < list.length" class="small" @click="all = true">
    {{ $t('partners.earlier', { n: list.length - shown.length }) }}
  </button>
  <p v-if="!list.length" class="dim">{{ $t('partners.no_messages') }}</p>
</template>

<style scoped>p { margin: var(--space-2) 0 var(--space-1); white-space: pre-wrap; }</style>
