<script setup lang="ts">
import RealMark from '../plans/RealMark.vue'

/** Marks a burst of any site's exercise (演练), and a real emergency during this site's exercise (非演练). */
defineProps<{ of: { exercise?: string; emergency?: boolean } }>()
</script>

<template>
  <b v-if="of.exercise" class="drill" :title="of.exercise" data-testid="drill">{{ $t('exercise.tag') }}</b>
  <RealMark v-else-if="of.emergency" />
</template>

<style scoped>
.drill {
  flex: none; padding: 0 .35em; border-radius: .3em; white-space: nowrap;
  background: var(--drill); color: var(--drill-ink);
}
</style>
