<script setup lang="ts">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useDraft } from '../ui/draft'
import Modal from '../ui/Modal.vue'
import { toast } from '../ui/toast'
import type { ID } from '../wire/types'
import { pressesOf } from './presses'
import { useAlerts } from './store'
import { ofZone, senderName } from './zone'

/** Closes an alert for everybody and records the result. The usual results take one click, which can be undone. */
const props = defineProps<{ id: ID }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const alerts = useAlerts()
const [result, draft] = useDraft(`result ${props.id}`, () => '')
const alert = computed(() => alerts.open.find((a) => a.id === props.id))
watch(alert, (open) => { if (!open) emit('close') }) // a colleague may close it too
// The dialog covers the row, so its user wouldn't see the words of a new press.
watch(() => alert.value && pressesOf(alert.value), (presses, before) => {
  if (!presses || !before) return
  toast(t('alerts.pressed_again'), 'error')
  emit('close')
})
/** A usual result keeps what was typed. */
function clear(usual = ''): void {
  alerts.clear(alert.value!, [usual, result.value.trim()].filter(Boolean).join('：'))
  draft.clear()
  emit('close')
}
</script>

<template>
  <Modal v-if="alert" :title="$t(ofZone(alert) ? 'alerts.zone' : 'duty.clear')" @close="emit('close')">
    <p>{{ $t(ofZone(alert) ? 'alerts.zone_clear' : 'duty.clear_what', { who: senderName(alert) }) }}</p>
    <p class="row">
      <button v-for="n in 3" :key="n" :data-testid="`alert-result-${n}`" @click="clear($t(`duty.quick_${n}`))">{{ $t(`duty.quick_${n}`) }}</button>
    </p>
    <form id="alert-result" class="field" @submit.prevent="result.trim() && clear()">
      <span>{{ $t('duty.result') }}</span>
      <input v-model="result" maxlength="2000" data-testid="alert-result" :placeholder="$t('duty.result_hint')" />
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button form="alert-result" class="danger" data-testid="alert-result-save" :disabled="!result.trim()">{{ $t('queue.close') }}</button>
    </template>
  </Modal>
</template>
