<script setup lang="ts">
import { useSession } from '../session/store'

/** Labels an item 非演练 (real) if it has no exercise mark while the site runs an exercise. */
defineProps<{ mark?: string }>()
const session = useSession()
</script>

<template><b v-if="!mark && session.site?.exercise" class="real" data-testid="real">{{ $t('exercise.real') }}</b></template>

<style scoped>
.real {
  flex: none; padding: 0 .45em; border: 2px solid var(--alarm); border-radius: .3em;
  background: var(--alarm-ink); color: var(--alarm); white-space: nowrap;
}
</style>
