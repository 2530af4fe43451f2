<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue'
import { fullNumber } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import Modal from '../ui/Modal.vue'
import UnitField from '../ui/UnitField.vue'
import ShadowNote from '../calls/ShadowNote.vue'
import FreeNumber from './FreeNumber.vue'
import type { Field, Kind, Row } from './kinds'
import { dialled } from './kinds' // gives the number under which an object is called

/**
 * The form that creates or changes one object. Its kind (see kinds.ts) gives the fields, and the defaults
 * (`fresh`). A field with `key` identifies the object; one with `book` may name people of the address book.
 */
const props = defineProps<{ kind: Kind; object: Row; isNew: boolean }>()
const emit = defineEmits<{ save: [object: Row, password: string]; remove: []; close: [] }>()
const record = useRecord()
const session = useSession()
const draft = reactive<Record<string, unknown>>({ ...props.kind.fresh(), ...props.object })
const password = ref('')
// The server leaves out a flag that is false, so a default would take its place. A typed password is for one log-in.
watch(() => !!password.value, (typed) => {
  if (props.kind.id === 'users') draft.must_change = typed || !!props.object.must_change
}, { immediate: true })
/** Set by FreeNumber, which suggests a number for a new object and checks the one that was typed. */
const badNumber = ref(false)
const singularKind = computed(() => props.kind.id.slice(0, -1) as 'unit' | 'group' | 'position')
function submit() {
  if (!badNumber.value) emit('save', draft as Row, password.value)
}
function toggleRole(f: Field, option: string) {
  const list = (draft[f.name] as string[] | undefined) ?? []
  draft[f.name] = list.includes(option) ? list.filter((r) => r !== option) : [...list, option]
}
/** All telephones, and deleted ones that are still selected, so that they can be deselected. */
function telephoneChoices(f: Field) {
  const selected = (props.object as Record<string, unknown>)[f.name] as number[] | undefined
  return [...new Set([...record.extensions.keys(), ...(selected ?? [])])].sort((a, b) => a - b)
}
/**
 * The number as it will be saved: a short number belongs to this site. ShadowNote warns if dialling it would
 * reach an emergency number instead.
 */
const number = computed(() => fullNumber(String(dialled(draft)), session.site?.number ?? 0))
const optionKey = (f: Field, v: string) => `${f.name === 'precedence' ? 'precedence' : 'kind'}.${v}`
</script>

<template>
  <Modal :title="$t(isNew ? 'admin.new' : 'admin.change', { what: $t(`admin.one_${kind.id}`) })" @close="emit('close')">
    <form id="object" class="form" @submit.prevent="submit">
      <template v-for="f in kind.fields" :key="f.name">
        <label v-if="f.type === 'check'" class="inline">
          <input v-model="draft[f.name]" type="checkbox" :data-testid="`field-${f.name}`" />{{ $t(`field.${f.name}`) }}
          <small v-if="f.name === 'revoked' && draft.revoked" class="warn">{{ $t('admin.radio_stays') }}</small>
        </label>
        <fieldset v-else-if="f.type === 'roles'">
          <legend>{{ $t('field.roles') }}</legend>
          <label v-for="r in f.options" :key="r" class="inline">
            <input
              type="checkbox" :checked="((draft[f.name] as string[]) ?? []).includes(r)" :data-testid="`role-${r}`" @change="toggleRole(f, r)"
            />{{ $t(`role.${r}`) }}
          </label>
        </fieldset>
        <label v-else class="field"><span>{{ $t(`field.${f.label ?? f.name}`) }}<b v-if="f.required" class="warn"> *</b></span>
          <input
            v-if="f.type === 'number'" v-model.number="draft[f.name]" type="number" :min="f.key ? 1 : 0" :max="f.max" :disabled="f.key && !isNew"
            :required="f.required" :data-testid="`field-${f.name}`"
          />
          <select v-else-if="f.type === 'select'" v-model="draft[f.name]" :data-testid="`field-${f.name}`">
            <option v-for="v in f.options" :key="v" :value="v">{{ $t(optionKey(f, v)) }}</option>
          </select>
          <UnitField
            v-else-if="f.type === 'unit'" :model-value="draft[f.name] as number | undefined" :disabled="f.key && !isNew" :required="f.required"
            :book="f.book" :own="!f.book"
            :placeholder="$t('ui.find')" :data-testid="`field-${f.name}`" @update:model-value="draft[f.name] = $event"
          />
          <select v-else-if="f.type === 'phones'" v-model="draft[f.name]" multiple size="5" :data-testid="`field-${f.name}`">
            <option v-for="n in telephoneChoices(f)" :key="n" :value="n">{{ record.nameOf(n) }} {{ n }}</option>
          </select>
          <select v-else-if="f.type === 'position'" v-model="draft[f.name]">
            <option :value="undefined"></option>
            <option v-for="p in record.positionList" :key="p.number" :value="p.number">{{ p.name }}</option>
          </select>
          <input
            v-else-if="f.type === 'password'" v-model="password" type="password" autocomplete="new-password"
            :placeholder="isNew ? $t('admin.password_new') : $t('admin.password_keep')" :data-testid="`field-${f.name}`"
          />
          <input v-else v-model="draft[f.name]" :disabled="f.key && !isNew" :required="f.required" :data-testid="`field-${f.name}`" />
          <FreeNumber
            v-if="f.key && isNew && f.type === 'number'" :kind="singularKind" :value="String(draft[f.name] ?? '')"
            @offer="draft[f.name] = $event" @problem="badNumber = $event"
          />
          <ShadowNote v-if="f.key" :number="number" />
        </label>
      </template>
    </form>
    <template #actions>
      <button v-if="!isNew" class="danger" @click="emit('remove')">{{ $t('ui.delete') }}</button><span class="grow"></span>
      <button class="primary" form="object" data-testid="object-save">{{ $t('ui.save') }}</button>
    </template>
  </Modal>
</template>

<style scoped>fieldset { border: 1px solid var(--line); border-radius: .4rem; display: grid; grid-template-columns: 1fr 1fr; gap: .3rem; }</style>
