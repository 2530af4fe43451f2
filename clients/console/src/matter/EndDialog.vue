<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { pressesOf } from '../alerts/presses'
import { useDraft } from '../ui/draft'
import Modal from '../ui/Modal.vue'
import { toast } from '../ui/toast'
import { canEnd, end } from './deeds'
import { useOpenMatters, type OpenMatter } from './open'
import { gistOf, titleOf } from './words'

/** Ends the matter that has a part, and records the result. The usual results take one click, which can be undone. */
const props = defineProps<{ part: string }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const open = useOpenMatters()
const [result, draft] = useDraft(`result ${props.part}`, () => '')
const current = computed(() => open.having(props.part))
/** The matter as it last was. A result that is being typed is still kept if a colleague ends it first. */
const matter = shallowRef(current.value)

/** Grows with each further press or text. */
const newsOf = ({ alerts, unread }: OpenMatter): number =>
  [...alerts.filter((a) => !a.carries).map(pressesOf), ...unread.map((p) => p.count ?? 1)].reduce((a, b) => a + b, 0)
watch(current, (now) => {
  // The dialog covers the row, so its user wouldn't see new words.
  const hasNews = !!now && !!matter.value && newsOf(now) > newsOf(matter.value)
  if (hasNews) toast(t('reason.matter_changed'), 'error')
  if (hasNews || (!now && !result.value.trim())) emit('close')
  matter.value = now ?? matter.value
})
/** A usual result keeps what was typed. */
function save(usual = ''): void {
  end(matter.value!, titleOf(matter.value!), [usual, result.value.trim()].filter(Boolean).join('：'))
  draft.clear()
  emit('close')
}
</script>

<template>
  <Modal v-if="matter && canEnd(matter)" :title="titleOf(matter)" @close="emit('close')">
    <p v-if="gistOf(matter)" class="dim">{{ gistOf(matter) }}</p>
    <p v-if="!current" class="warn" role="status" data-testid="matter-ended">{{ $t('matter.ended_already') }}</p>
    <p v-else>{{ $t(matter.lead.kind === 'zone' ? 'alerts.zone_clear' : 'matter.end_what') }}</p>
    <p class="row">
      <button v-for="n in 3" :key="n" :data-testid="`alert-result-${n}`" @click="save($t(`duty.quick_${n}`))">
        {{ $t(`duty.quick_${n}`) }}
      </button>
    </p>
    <form id="alert-result" class="field" @submit.prevent="result.trim() && save()">
      <span>{{ $t('duty.result_seen') }}</span>
      <input v-model="result" maxlength="2000" data-testid="alert-result" :placeholder="$t('duty.result_hint')" />
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button form="alert-result" class="danger" data-testid="alert-result-save" :disabled="!result.trim()">
        {{ $t('queue.close') }}
      </button>
    </template>
  </Modal>
</template>
