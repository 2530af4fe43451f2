<script setup lang="ts">
import Icon from './Icon.vue'
import type { IconName } from './icons'

/** Fills a large part of a page that has nothing to show yet, and says what to do. */
defineProps<{ icon: IconName }>()
</script>

<template><div class="empty vacant"><Icon :name="icon" /><p><slot /></p></div></template>

<style scoped>
.vacant { flex: 1; display: grid; place-content: center; justify-items: center; }
.icon { font-size: 3rem; stroke-width: 1; } p { max-width: 32em; }
</style>
