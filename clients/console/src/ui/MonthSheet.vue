<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import Icon from './Icon.vue'

/** A month of the calendar, from Monday. Days are written like "2026-08-09". */
const props = defineProps<{ day: string }>()
const emit = defineEmits<{ pick: [day: string] }>()
const { locale } = useI18n()
const monthsAhead = ref(0)
function dayOfMonth(n: number): Date {
  const [year, month] = props.day.split('-').map(Number)
  return new Date(Date.UTC(year, month - 1 + monthsAhead.value, n))
}
/** Six weeks always, so that the buttons stay in place. */
const days = computed(() => Array.from({ length: 42 }, (_, i) => dayOfMonth(i + 1 - dayOfMonth(0).getUTCDay())))
const written = (d: Date) => d.toISOString().slice(0, 10)
const named = (d: Date, how: Intl.DateTimeFormatOptions) =>
  d.toLocaleDateString(locale.value, { ...how, timeZone: 'UTC' })
</script>

<template>
  <div class="month">
    <button type="button" class="plain small" :aria-label="$t('date.earlier')" data-always @click="monthsAhead--">
      <Icon name="back" />
    </button>
    <b>{{ named(dayOfMonth(1), { year: 'numeric', month: 'long' }) }}</b>
    <button type="button" class="plain small" :aria-label="$t('date.later')" data-always @click="monthsAhead++">
      <Icon name="folded" />
    </button>
    <small v-for="d in days.slice(0, 7)" :key="`w${d.getUTCDay()}`" class="dim">
      {{ named(d, { weekday: 'narrow' }) }}
    </small>
    <button
      v-for="(d, i) in days" :key="i" type="button" class="plain small"
      :class="{ primary: written(d) === day, other: d.getUTCMonth() !== dayOfMonth(1).getUTCMonth() }"
      @click="emit('pick', written(d))"
    >
      {{ d.getUTCDate() }}
    </button>
  </div>
</template>

<style scoped>
.month {
  display: grid; grid-template-columns: repeat(7, 1fr); align-items: center; margin-bottom: var(--space-1);
  text-align: center;
}
b { grid-column: span 5; } .month button { padding: 0; } .other { visibility: hidden; }
</style>
