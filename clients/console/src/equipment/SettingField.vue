<script setup lang="ts">
import { computed } from 'vue'
import { say } from '../ui/phrase'
import type { EquipmentField, NodeEquipment } from '../wire/types'
import SettingInput from './SettingInput.vue'
import type { Settings } from './values'

/** One setting with its label: a value, a list or a table. kept: the server has a secret for it. */
const props = defineProps<{ field: EquipmentField; hardware?: NodeEquipment; kept?: boolean; mistake?: string }>()
const value = defineModel<unknown>()
const items = computed(() => (Array.isArray(value.value) ? value.value as unknown[] : []))
const rows = computed(() => items.value as Settings[])
const label = computed(() => say(props.field.label))
const hasFormat = computed(() => ['duration', 'pairs'].includes(props.field.type) && !props.field.choices)
function setItem(index: number, item: unknown): void {
  const list = [...items.value]
  list[index] = item
  while (list.length && !list[list.length - 1]) list.pop()
  value.value = list
}
function toggle(choice: string): void {
  value.value = items.value.includes(choice) ? items.value.filter((x) => x !== choice) : [...items.value, choice]
}
</script>

<template>
  <div class="field" role="group" :aria-label="label" :class="{ wrong: mistake }" :data-testid="`setting-${field.key}`">
    <label v-if="field.type === 'switch'" class="inline"><input v-model="value" type="checkbox" />{{ label }}</label>
    <template v-else>
      <span>{{ label }}<b v-if="field.required" class="warn"> *</b></span>
      <template v-if="field.type === 'table'">
        <div v-for="(row, i) in rows" :key="`${rows.length} ${i}`" class="entry">
          <SettingField
            v-for="c in field.columns" :key="c.key" :model-value="row[c.key]" :field="c"
            @update:model-value="setItem(i, { ...row, [c.key]: $event })"
          />
          <button type="button" class="small" @click="value = rows.filter((r) => r !== row)">{{ $t('ui.remove') }}</button>
        </div>
        <div><button type="button" class="small" data-testid="add-row" @click="setItem(rows.length, {})">{{ $t('equipment.add_row') }}</button></div>
      </template>
      <div v-else-if="field.list && field.choices" class="row">
        <label v-for="c in field.choices" :key="c.value" class="inline">
          <input type="checkbox" :checked="items.includes(c.value)" @change="toggle(c.value)" />{{ say(c.label) }}
        </label>
      </div>
      <template v-else-if="field.list">
        <SettingInput
          v-for="(item, i) in [...items, undefined]" :key="i" :model-value="item" :field="field" :required="field.required && !items.length"
          @update:model-value="setItem(i, $event)"
        />
      </template>
      <SettingInput v-else v-model="value" :field="field" :hardware="hardware" :kept="kept" :required="field.required && !kept" />
    </template>
    <small v-if="field.hint || hasFormat" class="dim">
      {{ field.hint && say(field.hint) }}
      {{ hasFormat ? $t(`equipment.${field.type}`) : '' }}
    </small>
    <p v-if="mistake" class="warn" role="alert">{{ mistake }}</p>
  </div>
</template>

<style scoped>
.wrong { border-left: 3px solid var(--wait); padding-left: var(--space-2); }
p { margin: 0; overflow-wrap: anywhere; }
.row { flex-wrap: wrap; }
.entry {
  display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: var(--space-2); align-items: start;
  border: 1px solid var(--line); border-radius: .4rem; padding: var(--space-2);
}
.entry > button { grid-column: 2; justify-self: end; }
</style>
