<script setup lang="ts">
import { computed } from 'vue'
import { useDraft } from '../ui/draft'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { now } from '../ui/time'
import { go } from '../ui/view'
import { useWarnings } from '../warnings/store'
import { word } from '../warnings/words'
import { newID } from '../wire/id'
import type { SignoffInfo } from '../wire/types'
import { useHeldForms } from './held'
import SignoffSheet from './SignoffSheet.vue'
import { standingOf } from './standing'
import { useSignoffs, type Decision } from './store'

/** One request, with the decisions that this user may make. */
const props = defineProps<{ request: SignoffInfo }>()
const emit = defineEmits<{ close: [] }>()
const [store, warnings, { forms }] = [useSignoffs(), useWarnings(), useHeldForms()]
const [note, draft] = useDraft(() => `sign-off ${props.request.id}`, () => '')
const form = computed(() => forms.get(props.request.object))
const mayOverride = computed(() => now.value >= props.request.due && !props.request.outdated)

async function decide(decision: Decision): Promise<boolean> {
  const done = await attempt(() => store.decide(props.request, decision, note.value))
  if (done) { draft.clear(); emit('close') }
  return done
}
async function amend(): Promise<void> {
  const again = { ...form.value!, key: newID() }
  if (!await decide('withdraw')) return
  warnings.form = again
  go('warnings')
}
</script>

<template>
  <Modal :title="(request.exercise ? $t('warnings.drill') : '') + request.title" wide @close="emit('close')">
    <p class="warn">{{ $t('signoff.unsent') }} · {{ standingOf(request) }}</p>
    <div v-if="warnings.writes && !request.rejected" class="row">
      {{ $t(request.signers ? 'signoff.told' : 'signoff.no_signer') }}
      <span v-for="r in request.signers" :key="r.unit">
        {{ r.name }}
        <b v-if="r.confirmed">{{ $t('signoff.knows') }}</b>
        <b v-else-if="r.unreachable" class="bad">{{ word('unreached', r.unreachable) }}</b>
        <b v-else class="warn">{{ $t('signoff.silent') }}</b>
      </span>
    </div>
    <div class="scroll content" tabindex="0"><SignoffSheet :request="request" /></div>
    <label v-if="!request.rejected && (request.may_sign || warnings.writes)" class="field">
      <span>{{ $t('signoff.note') }}</span><input v-model="note" maxlength="150" />
    </label>
    <template #actions>
      <template v-if="request.may_sign">
        <button @click="decide('reject')">{{ $t('signoff.reject') }}</button>
        <button class="primary" :disabled="request.outdated" data-testid="signoff-sign" @click="decide('sign')">
          {{ $t('signoff.sign') }}
        </button>
      </template>
      <template v-else-if="warnings.writes">
        <button v-if="form && !warnings.form" data-testid="signoff-amend" @click="amend">
          {{ $t('signoff.amend') }}
        </button>
        <button @click="decide('withdraw')">{{ $t('signoff.withdraw') }}</button>
        <button
          v-if="!request.rejected" class="danger" :disabled="!mayOverride" data-testid="signoff-override"
          @click="decide('override')"
        >
          {{ $t('signoff.override') }}
        </button>
      </template>
    </template>
  </Modal>
</template>

<style scoped>
.content { max-height: calc(100vh - 27rem); min-height: 8rem; }
</style>
