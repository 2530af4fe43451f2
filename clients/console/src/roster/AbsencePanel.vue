<script setup lang="ts">
import { ref } from 'vue'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import DateField from '../ui/DateField.vue'
import Modal from '../ui/Modal.vue'
import { fromField, now, toField } from '../ui/time'
import UnitField from '../ui/UnitField.vue'
import { del, post } from '../wire/http'
import type { Absence, List, Num } from '../wire/types'
import { usePolled } from './polled'

const emit = defineEmits<{ changed: [] }>()
const record = useRecord()
const { data, failed, load } = usePolled<List<Absence>>(() => '/absences')
const form = ref<{ unit?: Num; stand_in?: Num; from: string; to: string }>()
const begin = () => { form.value = { from: toField(now.value), to: toField(now.value + 24 * 3600e3) } }
const change = (request: () => Promise<unknown>) => attempt(async () => {
  await request()
  form.value = undefined
  emit('changed')
  await load()
})
const add = () =>
  change(() => post('/absences', { ...form.value, from: fromField(form.value!.from), to: fromField(form.value!.to) }))
const moment = (ms: number) => toField(ms).slice(5).replace('T', ' ')
</script>

<template>
  <section class="panel col">
    <header class="row">
      <h2 class="grow">{{ $t('roster.absences') }}</h2>
      <button data-testid="absence-new" @click="begin">{{ $t('roster.absence') }}</button>
    </header>
    <p v-if="failed" class="bad">{{ failed }}</p>
    <div v-for="a in data?.items" :key="a.id" class="row">
      <span class="grow">
        <b>{{ record.nameOf(a.unit) }}</b> → {{ a.stand_in ? record.nameOf(a.stand_in) : $t('roster.by_deputy') }}<br />
        <small class="dim">{{ moment(a.from) }} – {{ moment(a.to) }}</small>
      </span>
      <button class="small" @click="change(() => del(`/absences/${a.id}`))">
        {{ $t('roster.back') }}
      </button>
    </div>
    <Modal v-if="form" :title="$t('roster.absence')" @close="form = undefined">
      <form id="absence" class="form" @submit.prevent="add">
        <label class="field">
          <span>{{ $t('roster.who') }}</span><UnitField v-model="form.unit" book own required />
        </label>
        <label class="field"><span>{{ $t('roster.from') }}</span><DateField v-model="form.from" required /></label>
        <label class="field"><span>{{ $t('roster.to') }}</span><DateField v-model="form.to" required /></label>
        <label class="field">
          <span>{{ $t('roster.stand_in') }}</span>
          <UnitField v-model="form.stand_in" book own :placeholder="$t('roster.stand_in_hint')" />
        </label>
      </form>
      <template #actions><button class="primary" form="absence">{{ $t('ui.save') }}</button></template>
    </Modal>
  </section>
</template>
