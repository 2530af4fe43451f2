<script setup lang="ts">
import { ref } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import type { Conference, Num } from '../wire/types'
import { useConference } from './store'

const props = defineProps<{ conference: Conference }>()
const emit = defineEmits<{ close: [] }>()
const store = useConference()
const session = useSession()
const record = useRecord()
const units = ref<Num[]>([])
const number = ref('')
const withVideo = ref(false)
const trunks = session.site?.trunks ?? []
const videoTrunk = ref(session.site?.conference_trunks?.[0] ?? trunks[0])
async function call() {
  // An emergency number that was entered in the unit picker is dialled as an outside number.
  const outside = units.value.find((n) => session.site?.emergency?.[n] && !record.units.has(n))
  const text = number.value.trim() || (outside ? String(outside) : '')
  const typed = text ? { number: text, trunk: withVideo.value ? videoTrunk.value : trunks[0] } : {}
  const deed = { units: units.value.filter((n) => n !== outside), ...typed, ...(withVideo.value ? { video: true } : {}) }
  if (await attempt(() => store.act(props.conference, { act: 'call', ...deed }))) emit('close')
}
</script>

<template>
  <Modal :title="$t('conference.call_title')" @close="emit('close')">
    <form id="conference-call" class="form" @submit.prevent="call">
      <label class="field">
        <span>{{ $t('conference.call_number') }}</span>
        <input v-model="number" autofocus inputmode="tel" maxlength="64" data-testid="conference-number" :placeholder="$t('conference.call_number_hint')" />
      </label>
      <div class="field"><span>{{ $t('conference.call_who') }}</span><NumberPicker v-model="units" calls :kinds="['unit']" /></div>
      <label v-if="session.has('talk_anywhere')" class="inline"><input v-model="withVideo" type="checkbox" />{{ $t('calls.video.with') }}</label>
      <label v-if="withVideo && trunks.length > 1" class="field">
        <span>{{ $t('calls.trunk') }}</span>
        <select v-model="videoTrunk"><option v-for="name in trunks" :key="name">{{ name }}</option></select>
      </label>
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button class="primary" form="conference-call" data-testid="conference-call-now" :disabled="!units.length && !number.trim()">
        {{ $t('conference.call_now') }}
      </button>
    </template>
  </Modal>
</template>
