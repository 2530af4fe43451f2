<script setup lang="ts">
import { ref } from 'vue'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import type { Opening } from './store'
import { useDuty } from './store'

const props = defineProps<{ from: Opening }>()
const emit = defineEmits<{ close: [] }>()
const duty = useDuty()
const session = useSession()
const title = ref((props.from.title ?? '').replace(/\s+/g, ' ').trim().slice(0, 40))
const place = ref('')
/** 0 is "not rated". The levels follow from the least serious, IV, to I. */
const LEVELS = [0, 4, 3, 2, 1]
const level = ref(0)
async function open() {
  if (!title.value.trim()) return
  const done = await attempt(() => duty.start({
    title: title.value.trim(), place: place.value.trim() || undefined, level: level.value || undefined,
  }, props.from.thing))
  if (done) emit('close')
}
</script>

<template>
  <Modal :title="$t('duty.open')" @close="emit('close')">
    <form id="incident-open" class="form" @submit.prevent="open">
      <p v-if="session.site?.exercise" class="warn">{{ $t('exercise.incident_marked') }}</p>
      <label class="field">
        <span>{{ $t('duty.title') }}</span>
        <input v-model="title" autofocus maxlength="40" data-testid="incident-title" :placeholder="$t('duty.title_hint')" />
      </label>
      <label class="field"><span>{{ $t('duty.place') }}</span><input v-model="place" maxlength="40" data-testid="incident-place" /></label>
      <label class="field">
        <span>{{ $t('duty.level') }}</span>
        <select v-model.number="level" data-testid="incident-level">
          <option v-for="n in LEVELS" :key="n" :value="n">{{ $t(`duty.level_${n}`) }}</option>
        </select>
      </label>
    </form>
    <template #actions>
      <button form="incident-open" class="primary" data-testid="incident-create" :disabled="!title.trim()">{{ $t('duty.open') }}</button>
    </template>
  </Modal>
</template>
