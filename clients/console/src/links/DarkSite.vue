<script setup lang="ts">
import { computed, onUnmounted } from 'vue'
import LostLine from '../sites/LostLine.vue'
import { useSites } from '../sites/store'
import { attempt } from '../ui/fault'
import { dial } from './dial'
import { linkOf } from './link'
import { useSiteNumbers } from './numbers'
import { leftWords } from './words'

/** The open row of a dark site: its other numbers, and the other ways that are left. */
const { site } = defineProps<{ site: number }>()
const [sites, numbers] = [useSites(), useSiteNumbers()]
onUnmounted(sites.follow())
/** A site further down is no neighbour, and has no link. */
const link = computed(() => sites.list.filter((s) => s.site === site).map(linkOf).at(0))
</script>

<template>
  <p v-for="x in numbers.of(site).slice(1)" :key="x.who + x.number">
    {{ x.who }}
    <button class="link" :title="$t('links.dial')" @click="attempt(() => dial(x.number))">{{ x.number }}</button>
  </p>
  <p v-if="numbers.moreOf(site)">{{ $t('links.more_numbers', { n: numbers.moreOf(site) }) }}</p>
  <p v-if="link?.urgent" class="warn">{{ $t('links.urgent', link.urgent) }}</p>
  <p>{{ link ? leftWords(link) : $t('links.ask_parent') }}</p>
  <LostLine v-if="link" :site="link.site" details />
</template>

<style scoped>p { margin: 0; } .link { color: var(--accent); }</style>
