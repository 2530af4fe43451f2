<script setup lang="ts">
import { computed } from 'vue'
import EndExercise from './EndExercise.vue'
import { firstOf, realThings } from './real'

/** Marks every page during an exercise, and names what is real meanwhile. Any dispatcher can end the exercise here. */
defineProps<{ name: string }>()
const real = computed(() => firstOf(realThings()))
</script>

<template>
  <div class="drill" role="note">
    {{ $t('exercise.banner', { name }) }}
    <span v-if="real" class="real" role="alert" data-testid="exercise-real">{{ $t('exercise.real_now', { what: real }) }}</span>
    <EndExercise data-testid="exercise-end" />
  </div>
</template>

<style scoped>
.drill {
  text-align: center; font-weight: 700; color: var(--drill-ink); letter-spacing: .1em; padding: .1rem;
  background: repeating-linear-gradient(-45deg, var(--drill) 0 1.2rem, var(--drill-pale) 1.2rem 2.4rem);
}
.real { margin-left: 1rem; padding: .1rem .8rem; background: var(--alarm); color: var(--alarm-ink); letter-spacing: 0; }
button { min-height: 1.6rem; padding: 0 .6rem; margin-left: 1rem; color: var(--text); letter-spacing: 0; }
</style>
