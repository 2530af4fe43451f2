<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import FaultCause from '../gateways/FaultCause.vue'
import { whyOf } from '../gateways/why'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { say } from '../ui/phrase'
import { query, send } from '../wire/http'
import type { EquipmentFinding, List, Phrase } from '../wire/types'
import type { Standing } from './rows'

const TEST_MS = 60e3

/** The test runs at one of the standings' nodes, by default the first. */
const props = defineProps<{ name: string; standings: Standing[] }>()
const emit = defineEmits<{ close: [] }>()
/** A test takes long, and the equipment runs one at a time. */
const testing = ref(false)
const node = ref(props.standings[0].node)
const kind = computed(() => props.standings[0].test!)
const mayTransmit = computed(() => kind.value === 'radio' || kind.value === 'link')
const to = ref('')
const found = shallowRef<EquipmentFinding[]>([])
async function test(transmit: boolean): Promise<void> {
  testing.value = true
  await attempt(() => findOut(transmit))
  testing.value = false
}
async function findOut(transmit: boolean): Promise<void> {
  found.value = []
  const body = JSON.stringify({ name: props.name, transmit, to: to.value.trim() || undefined })
  const path = `/equipment/test${query({ node: node.value })}`
  const answer = await send('POST', path, body, { 'Content-Type': 'application/json' }, TEST_MS)
  found.value = (await answer.json() as List<EquipmentFinding>).items ?? []
}
/** A device's fault comes in one language, as in the list. */
const isFault = (f: EquipmentFinding, p: Phrase) => p.zh === p.en && (!f.good || !!whyOf(p.en))
</script>

<template>
  <Modal :title="$t('equipment.test_of', { name })" wide @close="emit('close')">
    <p class="dim" role="status">{{ $t(testing ? 'equipment.testing' : `equipment.test_hint.${kind}`) }}</p>
    <form id="equipment-test" class="form" @submit.prevent="test(false)">
      <label v-if="standings.length > 1" class="field">
        <span>{{ $t('equipment.test_node') }}</span>
        <select v-model="node" :disabled="testing" @change="found = []">
          <option v-for="s in standings" :key="s.node" :value="s.node">{{ s.node }}</option>
        </select>
      </label>
      <label v-if="kind === 'text'" class="field">
        <span>{{ $t('equipment.test_to') }}</span>
        <input v-model="to" type="tel" data-testid="equipment-to" />
      </label>
    </form>
    <table v-if="found.length" data-testid="equipment-findings">
      <tbody>
        <tr v-for="(f, i) in found" :key="i">
          <td>
            <span class="chip" :class="f.good ? 'good' : 'warn'">
              {{ $t(f.good ? 'equipment.good' : 'equipment.bad') }}
            </span>
          </td>
          <td>{{ say(f.name) }}</td>
          <td v-for="(p, column) in [f.value, f.advice]" :key="column" :class="{ dim: column > 0 }">
            <FaultCause v-if="p && isFault(f, p)" :message="p.en" />
            <template v-else-if="p">{{ say(p) }}</template>
          </td>
        </tr>
      </tbody>
    </table>
    <template #actions>
      <button v-if="mayTransmit" :disabled="testing" data-testid="equipment-transmit" @click="test(true)">
        {{ $t(kind === 'radio' ? 'equipment.transmit' : 'equipment.probe') }}
      </button>
      <button class="primary" form="equipment-test" :disabled="testing" data-testid="equipment-listen">
        {{ $t(kind === 'radio' ? 'equipment.listen' : 'equipment.test') }}
      </button>
    </template>
  </Modal>
</template>
