<script setup lang="ts">
import { computed } from 'vue'
import { useSession } from '../session/store'

/** Warns of an order or message from before a restore: a later one that replaced it may be lost. */
defineProps<{ at: number; text: string; resent: string }>()
const session = useSession()
const restore = computed(() => session.site?.restore)
</script>

<template>
  <p v-if="restore && at < restore.at" data-testid="from-backup">
    <!-- Something newer than the backup comes from another site, and may be the latest order. -->
    <b>{{ at < (restore.backup ?? restore.at) ? text : resent }}</b>
  </p>
</template>
