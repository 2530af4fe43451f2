<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import DateField from '../ui/DateField.vue'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import { fromField, now, toField } from '../ui/time'
import { get, put, query } from '../wire/http'
import type { DutyRoster, RosterShift } from '../wire/types'

/** Changes a shift of a roster, or adds one to any roster. */
const props = defineProps<{ roster: DutyRoster; shift?: RosterShift }>()
const emit = defineEmits<{ close: []; saved: [name: string] }>()
const { t } = useI18n()
const form = reactive({
  name: props.roster.name, post: props.shift?.post ?? '值班员', units: props.shift?.units ?? [],
  from: toField(props.shift?.from ?? now.value), to: toField(props.shift?.to ?? now.value + 24 * 3600e3),
})
const change = (keeps: (s: RosterShift) => boolean, ...added: RosterShift[]) => attempt(async () => {
  const old = props.shift ? props.roster : await get<DutyRoster>('/roster' + query({ name: form.name }))
  await put('/roster', { ...old, shifts: [...old.shifts.filter(keeps), ...added] })
  emit('saved', old.name)
})
const isOther = (s: RosterShift) => s !== props.shift
const save = () =>
  change(isOther, { post: form.post, units: form.units, from: fromField(form.from) ?? 0, to: fromField(form.to) ?? 0 })
async function dropPost(post: string): Promise<void> {
  if (await ask(t('roster.drop_ask', { name: form.name + post }), t('ui.delete'), true)) {
    await change((s) => s.post !== post)
  }
}
</script>

<template>
  <Modal :title="$t(shift ? 'roster.change' : 'roster.add')" @close="emit('close')">
    <form id="shift" class="form" @submit.prevent="save">
      <label class="field"><span>{{ $t('roster.name') }}</span>
        <input v-model.trim="form.name" required maxlength="20" :disabled="!!shift" />
      </label>
      <label class="field"><span>{{ $t('roster.post') }}</span>
        <input v-model.trim="form.post" required maxlength="20" />
      </label>
      <label class="field"><span>{{ $t('roster.from') }}</span><DateField v-model="form.from" required /></label>
      <label class="field"><span>{{ $t('roster.to') }}</span><DateField v-model="form.to" required /></label>
      <NumberPicker v-model="form.units" :kinds="['unit']" book own />
    </form>
    <template #actions>
      <template v-if="shift">
        <button class="danger" @click="dropPost(shift.post)">{{ $t('roster.drop_post') }}</button>
        <button class="danger" @click="change(isOther)">{{ $t('roster.drop_shift') }}</button>
      </template>
      <button class="primary" form="shift">{{ $t('ui.save') }}</button>
    </template>
  </Modal>
</template>
