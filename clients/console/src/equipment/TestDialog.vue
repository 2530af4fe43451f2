<script setup lang="ts">
import { shallowRef } from 'vue'
import { useBusy } from '../ui/busy'
import Modal from '../ui/Modal.vue'
import { query, send } from '../wire/http'
import type { EquipmentFinding, List } from '../wire/types'

const TEST_MS = 60e3

const props = defineProps<{ name: string; node: string }>()
const emit = defineEmits<{ close: [] }>()
const { busy, run } = useBusy()
const found = shallowRef<EquipmentFinding[]>([])
const test = (transmit: boolean) => run(async () => {
  found.value = []
  const body = JSON.stringify({ name: props.name, transmit })
  const answer = await send('POST', `/equipment/test${query({ node: props.node })}`, body, { 'Content-Type': 'application/json' }, TEST_MS)
  found.value = (await answer.json() as List<EquipmentFinding>).items ?? []
})
</script>

<template>
  <Modal :title="$t('equipment.test_of', { name })" wide @close="emit('close')">
    <p class="dim" role="status">{{ $t(busy ? 'equipment.testing' : 'equipment.test_hint') }}</p>
    <table v-if="found.length" data-testid="equipment-findings">
      <tbody>
        <tr v-for="(f, i) in found" :key="i">
          <td><span class="chip" :class="f.good ? 'good' : 'warn'">{{ $t(f.good ? 'equipment.good' : 'equipment.bad') }}</span></td>
          <td>{{ f.name }}</td><td>{{ f.value }}</td><td class="dim">{{ f.advice }}</td>
        </tr>
      </tbody>
    </table>
    <template #actions>
      <button :disabled="busy" data-testid="equipment-transmit" @click="test(true)">{{ $t('equipment.transmit') }}</button>
      <button class="primary" :disabled="busy" data-testid="equipment-listen" @click="test(false)">{{ $t('equipment.listen') }}</button>
    </template>
  </Modal>
</template>
