<script setup lang="ts">
import { computed } from 'vue'
import { siteOf } from '../record/find'
import type { Num } from '../wire/types'
import { isElsewhere } from './person'
import { useSites } from './store'

/** Names a number's home site if it is another one, because groups at two sites can have the same name. */
const props = defineProps<{ number?: Num }>()
const sites = useSites()
const home = computed(() => siteOf(props.number ?? 0))
</script>

<template><small v-if="isElsewhere(number ?? 0)" class="home">{{ sites.nameOf(home) }}</small></template>

<style scoped>.home { color: var(--accent); font-weight: 400; font-size: .85em; white-space: nowrap; }</style>
