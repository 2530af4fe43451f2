<script setup lang="ts">
import { ref } from 'vue'
import { useRecord } from '../record/store'
import SitePicker from '../sites/SitePicker.vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import { get, post } from '../wire/http'
import type { Conference, ConferenceInfo, Num } from '../wire/types'
import { useConference } from './store'

const emit = defineEmits<{ close: [] }>()
const record = useRecord()
const conference = useConference()
const name = ref('')
const chairSuccession = ref<Num[]>([])
const picked = ref<Num[]>([])
const sites = ref<number[]>([])

/** Opening a conference shows the call only at consoles. Telephones ring when their units are called. */
async function ringInvited(c: Conference): Promise<void> {
  const { attendees } = await get<ConferenceInfo>(`/conferences/${c.id}`)
  const units = attendees.flatMap((a) => (a.unit && a.called && a.unit !== c.opener ? [a.unit] : []))
  if (units.length) await conference.act(c, { act: 'call', units })
}

async function create() {
  const units = picked.value.filter((n) => record.units.has(n))
  const groups = picked.value.filter((n) => record.groups.has(n))
  const done = await attempt(async () => {
    const c = await post<Conference>('/conferences', { name: name.value.trim(), line: chairSuccession.value, units, groups, sites: sites.value })
    if (!record.conferences.has(c.id)) record.conferences.set(c.id, c) // an event may have brought a newer version
    await attempt(() => ringInvited(c))
    await conference.enter(c)
  })
  if (done) emit('close')
}
</script>

<template>
  <Modal :title="$t('conference.open')" @close="emit('close')">
    <form id="conference" class="form" @submit.prevent="create">
      <label class="field">
        <span>{{ $t('conference.name') }}</span>
        <input v-model="name" required autofocus maxlength="40" data-testid="conference-name" :placeholder="$t('conference.name_hint')" />
      </label>
      <div class="field"><span>{{ $t('conference.who') }}</span><NumberPicker v-model="picked" :kinds="['unit', 'group']" /></div>
      <details><summary>{{ $t('conference.line') }}</summary><NumberPicker v-model="chairSuccession" :kinds="['unit']" /></details>
      <SitePicker v-model="sites" :label="$t('conference.sites')" />
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button class="primary" form="conference" data-testid="conference-create">{{ $t('conference.create') }}</button>
    </template>
  </Modal>
</template>
