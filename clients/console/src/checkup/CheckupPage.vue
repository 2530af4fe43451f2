<script setup lang="ts">
import ReachabilitySection from '../reachability/ReachabilitySection.vue'
import { keepsRoster } from '../roster/polled'
import { useSession } from '../session/store'
import CheckupSection from './CheckupSection.vue'

/** All that is tried before a storm: links and devices, and then each person. */
const session = useSession()
</script>

<template>
  <div class="page scroll" tabindex="0">
    <CheckupSection v-if="session.has('see_status')" />
    <ReachabilitySection v-if="keepsRoster()" class="noprint" />
  </div>
</template>

<style scoped>
.page > * { flex: none; }
.page :deep(summary) { cursor: pointer; } .page :deep(th) { position: static; }
</style>
