<script setup lang="ts">
import { onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { askToDelete } from '../admin/dependants'
import { useRecord } from '../record/store'
import TrackPolicyForm from '../tracks/TrackPolicyForm.vue'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { toast } from '../ui/toast'
import UnitField from '../ui/UnitField.vue'
import { all, del } from '../wire/http'
import type { Num, RefusedLogin } from '../wire/types'

/** Unlocks users, and erases a person's data. */
const { t } = useI18n()
const record = useRecord()
const refused = ref<RefusedLogin[]>([])
const person = ref<Num>()
const load = () => attempt(async () => { refused.value = await all<RefusedLogin>('/locks') })
const unlock = (user: string) => attempt(() => del(`/locks/${encodeURIComponent(user)}`)).then(load)
onMounted(load)

async function erase() {
  const n = person.value
  if (!n || !(await askToDelete(n, t('security.erase_sure', { name: record.nameOf(n), n }), t('action.unit_erase')))) return
  if (!(await attempt(() => del(`/people/${n}/data`)))) return
  person.value = undefined
  toast(t('security.erased'))
}
</script>

<template>
  <div class="panel col grow scroll">
    <h2>{{ $t('security.locks') }}</h2>
    <div v-for="l in refused" :key="l.user" class="row">
      <b>{{ l.user }}</b> {{ $t('security.refused', { n: l.refusals, at: stamp(l.at) }) }}
      <b v-if="l.locked" class="bad">{{ $t('security.locked') }}</b>
      <button class="small" @click="unlock(l.user)">{{ $t('action.user_unlock') }}</button>
    </div>
    <p v-if="!refused.length" class="dim">{{ $t('security.no_locks') }}</p>
    <h2>{{ $t('action.unit_erase') }}</h2>
    <p class="dim">{{ $t('security.erase_hint') }}</p>
    <form class="row" @submit.prevent="erase">
      <UnitField v-model="person" book required :aria-label="$t('security.whom')" :placeholder="$t('security.whom')" />
      <button class="danger" :disabled="!person">{{ $t('action.unit_erase') }}</button>
    </form>
    <TrackPolicyForm />
  </div>
</template>
