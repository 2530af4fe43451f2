<script setup lang="ts">
import { computed, nextTick, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { useDraft } from '../ui/draft'
import DraftNote from '../ui/DraftNote.vue'
import { explain } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { say } from '../ui/phrase'
import { put, query } from '../wire/http'
import { newID } from '../wire/id'
import type { Equipment, EquipmentField, EquipmentForm } from '../wire/types'
import type { NodeAnswer } from './rows'
import SettingField from './SettingField.vue'
import type { Settings } from './values'
import { mistakeOf } from './values'

/** Adds a device, or changes the old one. */
const props = defineProps<{ form: EquipmentForm; old?: Equipment; nodes: NodeAnswer[] }>()
const emit = defineEmits<{ saved: [Equipment]; close: [] }>()
const { t } = useI18n()
const record = useRecord()
const id = props.old?.id ?? newID()
const [content, draft] = useDraft(`equipment/${props.old?.id ?? props.form.key}`, () => ({
  node: props.old?.node ?? (props.form.one_node && props.nodes.length === 1 ? props.nodes[0].node : ''),
  settings: JSON.parse(JSON.stringify(props.old?.settings ?? {})) as Settings,
}), !!props.old)
/** Kept apart, since a draft is stored in the browser. A secret that isn't here stays as it is. */
const secrets = reactive<Settings>({})
const isSecret = (f: EquipmentField) => f.type === 'secret' || f.type === 'certificates'
const valuesOf = (f: EquipmentField) => (isSecret(f) ? secrets : content.value.settings)
const isKept = (f: EquipmentField) => !!props.old?.secrets?.includes(f.key)
const rare = props.form.fields.filter((f) => f.rare)
const showsRare = ref(rare.some((f) => isKept(f) || f.key in content.value.settings))
const shown = computed(() => [...props.form.fields.filter((f) => !f.rare), ...(showsRare.value ? rare : [])])
const hardware = computed(() => props.nodes.find((n) => n.node === content.value.node))
const mistake = ref<{ key: string; text: string }>()
const element = ref<HTMLFormElement>()

async function save(): Promise<void> {
  try {
    const change = { form: props.form.key, settings: content.value.settings, secrets, revision: props.old?.revision ?? 0 }
    const x = await put<Equipment>(`/equipment/${id}${query({ node: content.value.node || undefined })}`, change)
    draft.clear()
    emit('saved', x)
  } catch (err) {
    const { key, said } = mistakeOf(err, props.form.fields.map((f) => f.key))
    const what = explain(err)
    mistake.value = { key, text: said ? t('equipment.mistake', { what, how: say(said) }) : what }
    if (rare.some((f) => f.key === key)) showsRare.value = true
    await nextTick()
    element.value?.querySelector('[role=alert]')?.scrollIntoView({ block: 'center' })
  }
}
</script>

<template>
  <Modal :title="$t(old ? 'equipment.change' : 'equipment.new', { what: say(form.title) })" long @close="emit('close')">
    <DraftNote :draft="draft" />
    <form id="equipment" ref="element" class="form" autocomplete="off" @submit.prevent="save">
      <p v-if="form.hint" class="dim">{{ say(form.hint) }}</p>
      <label v-if="form.one_node && (nodes.length > 1 || !hardware)" class="field">
        <span>{{ $t('equipment.node') }}<b class="warn"> *</b></span>
        <select v-model="content.node" required data-testid="setting-node">
          <option v-for="n in nodes" :key="n.node" :value="n.node">{{ n.node }}</option>
        </select>
      </label>
      <SettingField
        v-for="f in shown" :key="f.key" v-model="valuesOf(f)[f.key]" :field="f" :hardware="hardware" :kept="isKept(f)"
        :mistake="mistake?.key === f.key ? mistake.text : ''"
      />
      <div v-if="rare.length && !showsRare">
        <button type="button" class="small" data-testid="equipment-more" @click="showsRare = true">{{ $t('equipment.more') }}</button>
      </div>
      <p v-if="mistake && !mistake.key" class="warn" role="alert">{{ mistake.text }}</p>
      <datalist id="equipment-sites">
        <option v-for="[site, name] in record.siteNames" :key="site" :value="site">{{ name }}</option>
      </datalist>
    </form>
    <template #actions>
      <button class="primary" form="equipment" data-testid="equipment-save">{{ $t('ui.save') }}</button>
    </template>
  </Modal>
</template>

<style scoped>p { margin: 0; overflow-wrap: anywhere; }</style>
