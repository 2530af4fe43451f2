<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { day, toField } from '../ui/time'
import type { RosterShift } from '../wire/types'

/** Shifts as offices write them: a row for each day, and a column for each post. */
const props = defineProps<{ shifts: RosterShift[]; editable?: boolean }>()
defineEmits<{ edit: [RosterShift] }>()
const record = useRecord()
const { t } = useI18n()
/** A revoked person isn't called, so their shift needs somebody else. A merged entry lives on in another. */
function nameOf(n: number): string {
  const [unit, name] = [record.units.get(record.currentNumber(n)), record.nameOf(n)]
  return unit?.revoked ? t('roster.revoked', { name }) : name
}
const posts = computed(() => [...new Set(props.shifts.map((s) => s.post))].sort((a, b) => a.localeCompare(b, 'zh')))
const days = computed(() => {
  const byDay = new Map<string, RosterShift[]>()
  for (const s of [...props.shifts].sort((a, b) => a.from - b.from)) {
    byDay.set(day(s.from), [...byDay.get(day(s.from)) ?? [], s])
  }
  return [...byDay]
})
/** The end has its date if the shift is longer than a day. */
const hours = (s: RosterShift) =>
  `${toField(s.from).slice(11)}–${toField(s.to).slice(s.to - s.from > 24 * 3600e3 ? 5 : 11).replace('T', ' ')}`
</script>

<template>
  <table>
    <thead><tr><th>{{ $t('roster.date') }}</th><th v-for="p in posts" :key="p">{{ p }}</th></tr></thead>
    <tbody>
      <tr v-for="[date, ofDay] in days" :key="date">
        <td>{{ date }}</td>
        <td v-for="p in posts" :key="p">
          <div v-for="(s, i) in ofDay.filter((x) => x.post === p)" :key="i" class="row">
            <small class="dim">{{ hours(s) }}</small>
            <span v-if="s.units?.length">{{ s.units.map(nameOf).join('、') }}</span>
            <b v-else class="warn">{{ $t('roster.vacant') }}</b>
            <button v-if="editable" class="small plain" data-testid="shift-edit" @click="$emit('edit', s)">
              {{ $t('ui.edit') }}
            </button>
          </div>
        </td>
      </tr>
    </tbody>
  </table>
</template>
