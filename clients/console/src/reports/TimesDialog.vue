<script setup lang="ts">
import { computed, ref } from 'vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { put } from '../wire/http'
import type { ID, ReportTimes } from '../wire/types'
import { timesOf } from './typed'

/** Sets when an incident's follow-up reports are due: at an interval, or at fixed times of day. */
const props = defineProps<{ incident: ID; times?: ReportTimes }>()
const emit = defineEmits<{ close: [] }>()
const text = ref(props.times?.at?.join(' ') ?? '07:00 17:00')
const at = computed(() => timesOf(text.value))
async function set(times: ReportTimes) {
  if (await attempt(() => put(`/incidents/${props.incident}/report-times`, times))) emit('close')
}
</script>

<template>
  <Modal :title="$t('reports.times')" @close="emit('close')">
    <form class="form" @submit.prevent="at && set({ at })">
      <div class="row">
        <button v-for="n in [30, 60, 120, 240]" :key="n" type="button" :class="{ on: times?.every === n }" @click="set({ every: n })">
          {{ $t('reports.every', { n }) }}
        </button>
      </div>
      <label class="field"><span>{{ $t('reports.times_label') }}</span><input v-model="text" :aria-invalid="!at" /></label>
      <p v-if="!at" class="bad">{{ $t('reason.bad_times') }}</p>
    </form>
    <template #actions>
      <button v-if="times" @click="set({})">{{ $t('reports.times_end') }}</button>
      <button class="primary" :disabled="!at" @click="set({ at })">{{ $t('ui.save') }}</button>
    </template>
  </Modal>
</template>
