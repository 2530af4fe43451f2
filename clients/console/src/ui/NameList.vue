<script setup lang="ts" generic="T extends Named">
import { computed } from 'vue'
import type { Named } from '../record/find'
import { search } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'

/** Suggests matching names for a field (list="ID"): only some, since browsers draw every option. */
const props = defineProps<{ typed: string; rows: readonly T[]; value: (row: T) => string | number }>()
const MAX_OPTIONS = 30
const [session, record] = [useSession(), useRecord()]
const matches = computed(() => (props.typed.trim() ? search(props.rows, props.typed, session.site?.number ?? 0) : props.rows).slice(0, MAX_OPTIONS))
const labelOf = (o: Named) => (record.units.has(o.number) ? `${o.name} ${record.homeOf(o.number)}`.trim() : o.name)
</script>

<template>
  <datalist>
    <option v-for="o in matches" :key="o.number" :value="value(o)">{{ labelOf(o) }}</option>
  </datalist>
</template>
