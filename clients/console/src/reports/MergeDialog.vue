<script setup lang="ts">
import { computed, ref } from 'vue'
import { useDuty } from '../duty/store'
import type { Incident } from '../wire/types'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { stamp } from '../ui/time'
import { post } from '../wire/http'

const props = defineProps<{ incident: Incident }>()
const emit = defineEmits<{ close: [] }>()
const duty = useDuty()
const others = computed(() => duty.open.filter((x) => x.id !== props.incident.id && x.exercise === props.incident.exercise))
const into = ref('')
const chosen = computed(() => others.value.find((x) => x.id === into.value))
async function merge() { if (await attempt(() => post(`/incidents/${props.incident.id}/merge`, { into: into.value }))) emit('close') }
</script>

<template>
  <Modal :title="$t('reports.merge_into')" @close="emit('close')">
    <div class="form">
      <select v-model="into" size="8" autofocus :aria-label="$t('reports.merge_into')">
        <option v-for="x in others" :key="x.id" :value="x.id">{{ stamp(x.began) }} {{ x.title }} {{ x.place }}</option>
      </select>
      <p v-if="chosen">{{ $t('reports.merge_sure', { from: incident.title, into: chosen.title }) }}</p>
    </div>
    <template #actions><button class="primary" :disabled="!chosen" @click="merge">{{ $t('reports.merge') }}</button></template>
  </Modal>
</template>
