<script setup lang="ts">
import { useSession } from '../session/store'

/** Warns of an order or message from before a restore: a later one that replaced it may be lost. */
defineProps<{ at: number; text: string }>()
const session = useSession()
</script>

<template>
  <p v-if="at < (session.site?.restore?.at ?? 0)" data-testid="from-backup"><b>{{ text }}</b></p>
</template>
