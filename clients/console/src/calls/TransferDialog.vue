<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useConference } from '../conference/store'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import type { CallInfo, Num } from '../wire/types'
import { useCalls } from './store'

/** Transfers a call, or admits its caller to a talk group or a conference. */
const { call, verb } = defineProps<{ call: CallInfo; verb: 'transfer' | 'admit' }>()
const emit = defineEmits<{ close: [] }>()
const calls = useCalls()
const target = ref<Num[]>([])
watch(() => calls.live.has(call.id), () => emit('close'))
const record = useRecord()
const conferences = computed(() => (verb === 'admit' ? [...record.conferences.values()].filter((c) => !c.end) : []))
const act = (to: Num) => attempt(async () => {
  await calls.act(call.id, verb, verb === 'admit' ? { group: to } : { to })
  emit('close')
  const [store, into] = [useConference(), conferences.value.find((c) => c.group === to)]
  if (into && store.now?.id !== into.id) await store.enter(into) // or the dispatcher would stop hearing the call
})
</script>

<template>
  <Modal :title="$t(`calls.${verb}_title`, { who: calls.partyOf(call) })" @close="emit('close')">
    <div v-if="conferences.length" class="row conferences">
      <!-- A locked conference would refuse the line, and that ends the call. -->
      <button v-for="c in conferences" :key="c.id" :disabled="c.locked.on" :data-testid="`call-into-${c.id}`" @click="act(c.group)">
        {{ $t('calls.into_conference', { name: c.name }) }} <small v-if="c.locked.on">{{ $t('conference.locked') }}</small>
      </button>
    </div>
    <NumberPicker v-model="target" single :calls="verb === 'transfer'" :kinds="verb === 'admit' ? ['group'] : ['position', 'unit']" />
    <p v-if="verb === 'admit' && call.outside" class="warn"><Icon name="warn" /> {{ $t('calls.admit_warning') }}</p>
    <template #actions>
      <button class="primary" :disabled="!target.length" data-testid="call-confirm" @click="act(target[0])">{{ $t(`calls.${verb}`) }}</button>
    </template>
  </Modal>
</template>

<style scoped>.conferences { margin-bottom: var(--space-2); }</style>
