<script setup lang="ts">
import { onMounted, ref } from 'vue'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import type { Num } from '../wire/types'
import { cameras } from './camera'
import { filmFault, useFilm } from './film'
import type { What } from './session'

/** Starts this desk's camera or screen, after showing who will see it. */
const props = defineProps<{ what: What }>()
const emit = defineEmits<{ close: [] }>()
const film = useFilm()
const groups = ref<Num[]>([...(film.films.get(props.what)?.groups ?? [])])
const device = ref('')
const devices = ref<MediaDeviceInfo[]>([])
const fault = ref('')
onMounted(async () => { if (props.what === 'camera') devices.value = await cameras() })
async function start(): Promise<void> {
  fault.value = ''
  try { await film.start(props.what, groups.value, device.value); emit('close') } catch (err) { fault.value = filmFault(props.what, err) }
}
</script>

<template>
  <Modal :title="$t(`video.film.title_${what}`)" @close="emit('close')">
    <form id="film" class="form" @submit.prevent="start">
      <label v-if="devices.length > 1" class="field">
        <span>{{ $t('video.film.device') }}</span>
        <select v-model="device">
          <option value="">{{ $t('video.film.default') }}</option>
          <option v-for="d in devices" :key="d.deviceId" :value="d.deviceId">{{ d.label || d.deviceId }}</option>
        </select>
      </label>
      <div class="field">
        <span>{{ $t('video.film.who') }}</span><p>{{ $t('video.film.dispatchers') }}</p>
        <NumberPicker v-model="groups" :kinds="['group']" />
      </div>
      <p v-if="fault" class="bad" role="alert">{{ fault }}</p>
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button class="primary" form="film" data-testid="film-start">{{ $t('video.film.start') }}</button>
    </template>
  </Modal>
</template>
