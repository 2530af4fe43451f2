<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import Modal from '../ui/Modal.vue'
import { attempt } from '../ui/fault'
import { now, span } from '../ui/time'
import { post } from '../wire/http'
import type { SiteState } from '../wire/types'

const means = ['phone', 'satphone', 'radio', 'shortwave', 'beidou', 'neighbour', 'messenger'] as const
type Means = (typeof means)[number]

/** Declares a site lost (失联). Each means of contact needs an answer, so none is preselected. */
const props = defineProps<{ site: SiteState }>()
const emit = defineEmits<{ close: [] }>()
const answers = reactive<Partial<Record<Means, 'tried' | 'lacking'>>>({})
const note = ref('')
const meansWith = (how: string) => means.filter((m) => answers[m] === how)
const ready = computed(() => means.every((m) => answers[m]) && meansWith('tried').length > 0)
async function confirm() {
  if (await attempt(() => post(`/sites/${props.site.site}/lost`, {
    tried: meansWith('tried'), lacking: meansWith('lacking'), note: note.value.trim(),
  }))) emit('close')
}
</script>

<template>
  <Modal :title="$t('lost.title', { site: site.name })" @close="emit('close')">
    <p>{{ $t('lost.what') }}<b v-if="site.heard"> {{ $t('lost.silent', { t: span(now - site.heard) }) }}</b></p>
    <form id="lost" @submit.prevent="confirm">
      <fieldset v-for="m in means" :key="m">
        <legend class="sr">{{ $t(`lost.means.${m}`) }}</legend><b>{{ $t(`lost.means.${m}`) }}</b>
        <label v-for="how in ['tried', 'lacking'] as const" :key="how" class="inline" :class="{ dim: answers[m] && answers[m] !== how }">
          <input v-model="answers[m]" type="radio" :name="m" :value="how" :data-testid="`lost-${m}-${how}`" required />{{ $t(`lost.${how}`) }}
        </label>
      </fieldset>
      <label class="field"><span>{{ $t('lost.note') }}</span><input v-model="note" maxlength="200" data-testid="lost-note" /></label>
    </form>
    <template #actions>
      <span class="dim grow">{{ ready ? '' : $t('lost.all') }}</span>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button class="danger" form="lost" data-testid="lost-confirm" :disabled="!ready">{{ $t('lost.confirm') }}</button>
    </template>
  </Modal>
</template>

<style scoped>
fieldset {
  border: 0; border-bottom: 1px solid var(--line); margin: 0; padding: .45rem 0; display: grid; grid-template-columns: 1fr auto auto; gap: 1.2rem;
  align-items: center; font-size: 1.05rem;
}
input[type=radio] { min-height: 0; width: 1.15rem; height: 1.15rem; accent-color: var(--accent); } .field { margin-top: .6rem; }
</style>
