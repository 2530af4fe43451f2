<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import FaultCause from '../gateways/FaultCause.vue'
import { faultName } from '../gateways/why'
import FileMistakes from '../refusals/FileMistakes.vue'
import { ask } from '../ui/ask'
import EmptyPanel from '../ui/EmptyPanel.vue'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import Modal from '../ui/Modal.vue'
import { say } from '../ui/phrase'
import { toast } from '../ui/toast'
import { del } from '../wire/http'
import type { Equipment, EquipmentForm } from '../wire/types'
import EquipmentDialog from './EquipmentDialog.vue'
import { useEquipment } from './follow'
import type { Row, Standing } from './rows'
import { rowsOf, testPlaces } from './rows'
import TestDialog from './TestDialog.vue'

const { t } = useI18n()
const { forms, stored, nodes, failure, loaded, load } = useEquipment()
const rows = computed(() => rowsOf(stored.value, nodes.value))
const choosing = ref(false)
const editing = shallowRef<{ form: EquipmentForm; old?: Equipment }>()
const testing = shallowRef<{ name: string; standings: Standing[] }>()
const formOf = (key: string) => forms.value.find((f) => f.key === key)
const addable = computed(() => forms.value.filter((f) => !f.single || !rows.value.some((r) => r.form === f.key)))
function titleOf(r: Row): string {
  const form = formOf(r.form)
  return form ? say(form.title) : r.form
}
const wordOf = (s: Standing): string => (s.fault ? faultName(s.fault) : t(`equipment.${s.word}`))
function add(form: EquipmentForm): void {
  choosing.value = false
  editing.value = { form }
}
function saved(x: Equipment): void {
  editing.value = undefined
  toast(t('equipment.saved', { name: x.name }))
  void load()
}
async function remove(x: Equipment): Promise<void> {
  if (!await ask(t('equipment.remove_sure', { name: x.name }), t('ui.remove'), true)) return
  if (await attempt(() => del(`/equipment/${x.id}`))) toast(t('equipment.removed', { name: x.name }))
  await load()
}
</script>

<template>
  <div class="panel col grow body">
    <div class="row">
      <span class="grow dim">{{ loaded ? $t('admin.rows', { n: rows.length }) : $t('ui.loading') }}</span>
      <button class="primary" :disabled="!loaded" data-testid="equipment-add" @click="choosing = true">
        <Icon name="plus" /> {{ $t('equipment.add') }}
      </button>
    </div>
    <p v-if="failure" class="warn" role="status">{{ failure }}</p>
    <template v-for="n in failure ? [] : nodes" :key="n.node">
      <p v-if="n.away" class="warn" role="status">{{ $t('equipment.away', { node: n.node, why: n.away }) }}</p>
      <div v-else-if="n.error" class="warn" role="status">
        {{ $t('equipment.refuses', { node: n.node }) }}<FileMistakes :complaints="n.error" />
      </div>
      <p v-else-if="n.waiting" class="warn" role="status">{{ $t('equipment.waiting', { node: n.node, names: n.waiting.join(', ') }) }}</p>
    </template>
    <EmptyPanel v-if="loaded && !rows.length" icon="box">{{ $t('equipment.none') }}</EmptyPanel>
    <div class="scroll">
      <table v-if="rows.length">
        <thead>
          <tr>
            <th>{{ $t('equipment.name') }}</th><th>{{ $t('equipment.form') }}</th><th>{{ $t('equipment.state') }}</th>
            <th><span class="sr">{{ $t('equipment.actions') }}</span></th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="r in rows" :key="r.key" :data-testid="`equipment-row-${r.name}`">
            <td><b>{{ r.name }}</b></td>
            <td>{{ titleOf(r) }}</td>
            <td>
              <div v-for="s in r.standings" :key="s.node" class="standing">
                <span v-if="nodes.length > 1" class="dim">{{ s.node }}</span>
                <span class="chip" :class="s.level">{{ wordOf(s) }}</span>
                <FaultCause v-if="s.why" class="dim" :message="s.why" />
              </div>
            </td>
            <td class="row-actions">
              <button
                v-if="testPlaces(r).length" class="small" data-testid="equipment-test"
                @click="testing = { name: r.name, standings: testPlaces(r) }"
              >
                {{ $t('equipment.test') }}
              </button>
              <template v-if="r.stored">
                <button v-if="formOf(r.form)" class="small" data-testid="equipment-edit" @click="editing = { form: formOf(r.form)!, old: r.stored }">
                  {{ $t('ui.edit') }}
                </button>
                <button class="small" data-testid="equipment-remove" @click="remove(r.stored)">{{ $t('ui.remove') }}</button>
              </template>
              <span v-else class="chip dim" :title="$t('equipment.in_file_hint')">{{ $t('equipment.in_file') }}</span>
            </td>
          </tr>
        </tbody>
      </table>
    </div>
    <Modal v-if="choosing" :title="$t('equipment.which')" wide @close="choosing = false">
      <div class="forms">
        <button v-for="f in addable" :key="f.key" :data-testid="`equipment-form-${f.key}`" @click="add(f)">{{ say(f.title) }}</button>
      </div>
    </Modal>
    <EquipmentDialog v-if="editing" v-bind="editing" :nodes="nodes" @saved="saved" @close="editing = undefined" />
    <TestDialog v-if="testing" v-bind="testing" @close="testing = undefined" />
  </div>
</template>

<style scoped>
.body { min-height: 0; }
p { margin: 0; overflow-wrap: anywhere; }
.standing { display: flex; flex-wrap: wrap; gap: 0 var(--space-2); align-items: baseline; overflow-wrap: anywhere; }
.row-actions > * { margin-left: var(--space-1); }
.forms { display: grid; grid-template-columns: repeat(auto-fill, minmax(16rem, 1fr)); gap: var(--space-2); }
</style>
