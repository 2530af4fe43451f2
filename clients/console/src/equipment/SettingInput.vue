<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { fullNumber } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { say } from '../ui/phrase'
import UnitField from '../ui/UnitField.vue'
import type { EquipmentField, NodeEquipment } from '../wire/types'
import type { Settings } from './values'
import { pairsText, readPairs } from './values'

/** One value. For a secret, undefined keeps the server's, and an empty text removes it. */
const props = defineProps<{ field: EquipmentField; hardware?: NodeEquipment; kept?: boolean; required?: boolean }>()
const value = defineModel<unknown>()
const { t } = useI18n()
const record = useRecord()
const session = useSession()
const type = computed(() => props.field.type)
const text = computed(() => (typeof value.value === 'string' || typeof value.value === 'number' ? String(value.value) : ''))
const number = computed(() => fullNumber(text.value, session.site?.number ?? 0))
const common = computed(() => ({ 'aria-label': say(props.field.label), required: props.required }))
const typed = (e: Event) => (e.target as HTMLInputElement).value

/** The choice that an address follows, if that is chosen. */
const network = computed(() => props.field.choices?.find((c) => c.then === 'host_port' && text.value.startsWith(c.value)))
const chosen = computed(() => {
  if (type.value === 'group' || type.value === 'position') return String(number.value ?? '')
  return network.value?.value ?? text.value
})
function offered(): [value: string, label: string][] | undefined {
  if (type.value === 'sound') return (props.hardware?.sounds ?? []).map((card) => [card, card.replace('plughw:CARD=', '')])
  if (type.value === 'group') return record.groupList.map((g) => [String(g.number), `${g.name} ${g.number}`])
  if (type.value === 'position') return record.positionList.map((p) => [String(p.number), p.name])
  return props.field.choices?.flatMap((c): [string, string][] => (
    c.then === 'serial_port' ? (props.hardware?.ports ?? []).map((port) => [c.value + port, `${say(c.label)} ${port}`]) : [[c.value, say(c.label)]]
  ))
}
const options = computed(() => {
  const list = offered()
  if (list && chosen.value && !list.some(([v]) => v === chosen.value)) {
    list.push([chosen.value, props.hardware ? t('equipment.unplugged', { port: chosen.value }) : chosen.value])
  }
  return list
})
const lack = computed(() => {
  if (type.value === 'sound') return props.hardware?.sounds.length === 0 ? t('equipment.no_sounds') : ''
  return props.hardware?.ports.length === 0 && props.field.choices?.some((c) => c.then === 'serial_port') ? t('equipment.no_ports') : ''
})

const lines = ref('')
watch(value, (pairs) => {
  const wanted = type.value === 'pairs' ? pairsText(pairs as Settings | undefined) : ''
  if (wanted !== pairsText(readPairs(lines.value))) lines.value = wanted
}, { immediate: true })
</script>

<template>
  <template v-if="options">
    <select v-bind="common" :value="chosen" @change="value = typed($event)">
      <option value=""></option>
      <option v-if="lack" disabled>{{ lack }}</option>
      <option v-for="[v, label] in options" :key="v" :value="v">{{ label }}</option>
    </select>
    <input
      v-if="network" v-bind="common" :value="text.slice(network.value.length)" required :placeholder="$t('equipment.host_port')"
      @input="value = network.value + typed($event)"
    />
  </template>
  <UnitField v-else-if="type === 'unit'" v-bind="common" :model-value="number" :placeholder="$t('ui.find')" @update:model-value="value = $event" />
  <textarea
    v-else-if="type === 'pairs'" v-model="lines" v-bind="common" rows="3" :placeholder="field.example" @input="value = readPairs(typed($event))"
  ></textarea>
  <div v-else-if="type === 'secret' || type === 'certificates'" class="row">
    <component
      :is="type === 'secret' ? 'input' : 'textarea'" v-bind="common" class="grow" :type="type === 'secret' ? 'password' : undefined"
      autocomplete="new-password" :value="text" :placeholder="kept && value !== '' ? $t('equipment.secret_kept') : ''"
      @input="value = typed($event) || undefined"
    />
    <button v-if="kept && !field.required && value !== ''" type="button" class="small" @click="value = ''">{{ $t('equipment.secret_clear') }}</button>
  </div>
  <template v-else>
    <input
      v-bind="common" :value="text" :placeholder="field.example" :list="type === 'site' ? 'equipment-sites' : undefined"
      @input="value = typed($event)"
    />
    <small v-if="type === 'site' && record.siteNames.get(Number(text))" class="dim">{{ record.siteNames.get(Number(text)) }}</small>
  </template>
</template>
