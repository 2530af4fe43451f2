<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { toast } from '../ui/toast'
import UnitField from '../ui/UnitField.vue'
import type { Num, Radio } from '../wire/types'
import { digitsOf } from './number'
import { giveRadio, mayTake } from './owners'

const props = defineProps<{ radio: Radio }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const unit = ref<Num>()
async function save(): Promise<void> {
  const owner = unit.value
  if (!owner || !await mayTake([props.radio.entry], owner)) return
  await giveRadio(props.radio.entry, owner)
  toast(t('radios.given', { radio: digitsOf(props.radio), who: useRecord().nameOf(owner) }))
  emit('close')
}
</script>

<template>
  <Modal :title="$t('radios.one', { radio: digitsOf(radio) })" @close="emit('close')">
    <form id="radio-owner" class="form" @submit.prevent="attempt(save)">
      <label class="field">
        <span>{{ $t('radios.owner') }}</span>
        <UnitField v-model="unit" required autofocus :placeholder="$t('ui.find')" data-testid="radio-owner" />
      </label>
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button class="primary" form="radio-owner" data-testid="radio-owner-save">{{ $t('ui.save') }}</button>
    </template>
  </Modal>
</template>
