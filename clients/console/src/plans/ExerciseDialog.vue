<script setup lang="ts">
import { computed, ref } from 'vue'
import { attempt, explain, technicalDetail } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import TechnicalDetail from '../ui/TechnicalDetail.vue'
import { all, base, follow, post, WireError } from '../wire/http'
import type { Exercise, ExerciseGateway } from '../wire/types'
import { realThings } from './real'
import { usePlans } from './store'

/** The server's limit for a scenario. */
const MAX_SCENARIO_BYTES = 512 << 10

const emit = defineEmits<{ close: [] }>()
const store = usePlans()
const name = ref('')
const hours = ref(4)
const gateways = ref<ExerciseGateway[]>([])
const chosenGateways = ref<string[]>([])
const picker = ref<HTMLInputElement>()
const failed = ref('')
const detail = ref('')
const inForce = computed(() => realThings().join('、'))
void attempt(async () => { gateways.value = await all('/exercises/gateways') })

/** The scenario file's raw bytes in base64. The server detects the text encoding. */
async function scenario(): Promise<string | undefined> {
  const file = picker.value?.files?.[0]
  if (!file) return undefined
  if (file.size > MAX_SCENARIO_BYTES) throw new WireError('bad_request', 'too_large')
  const octets = await file.arrayBuffer().catch(() => { throw new WireError('bad_request', 'file_unreadable') })
  return btoa(Array.from(new Uint8Array(octets), (b) => String.fromCharCode(b)).join(''))
}
async function begin() {
  try {
    const x = await post<Exercise>('/exercises', {
      name: name.value,
      gateways: chosenGateways.value,
      minutes: Math.round(hours.value * 60),
      scenario: await scenario(),
    })
    store.chosen = { kind: 'exercise', id: x.id }
    emit('close')
  } catch (err) { [failed.value, detail.value] = [explain(err), technicalDetail(err)] }
}
</script>

<template>
  <Modal :title="$t('exercise.start')" @close="emit('close')">
    <form id="exercise-form" class="form" @submit.prevent="begin">
      <p v-if="inForce" class="verdict bad" role="alert" data-testid="exercise-in-force">
        {{ $t('exercise.in_force', { what: inForce }) }}
      </p>
      <div class="row">
        <label class="field grow">
          <span>{{ $t('exercise.label') }}</span>
          <input v-model="name" required maxlength="40" :placeholder="$t('exercise.hint')" data-testid="exercise-name" />
        </label>
        <label class="field">
          <span>{{ $t('plans.exercise_hours') }}</span><input v-model="hours" type="number" required min="0.1" max="168" step="any" />
        </label>
      </div>
      <fieldset v-if="gateways.length">
        <legend>{{ $t('plans.gateways') }}</legend>
        <label v-for="g in gateways" :key="g.name" class="inline"><input v-model="chosenGateways" type="checkbox" :value="g.name" />{{ g.name }}</label>
      </fieldset>
      <p class="verdict warn">{{ $t('plans.fence') }}</p>
      <label class="field"><span>{{ $t('plans.scenario') }}</span><input ref="picker" type="file" data-testid="exercise-file" /></label>
      <a :href="`${base}/exercises/example`" download @click="follow($event, '/exercises/example', 'scenario.yaml')">{{ $t('plans.scenario_example') }}</a>
      <p v-if="failed" class="bad" role="alert">{{ failed }}</p>
      <TechnicalDetail v-if="failed" :text="detail" />
    </form>
    <template #actions>
      <button :class="inForce ? 'danger' : 'primary'" form="exercise-form" data-testid="exercise-start">
        {{ $t(inForce ? 'exercise.start_anyway' : 'exercise.start') }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>
fieldset { border: 1px solid var(--line); border-radius: .4rem; display: flex; flex-wrap: wrap; gap: .3rem 1rem; margin: 0; }
.verdict { font-size: .95rem; margin: 0; } input[type=number] { width: 8rem; }
</style>
