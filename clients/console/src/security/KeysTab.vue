<script setup lang="ts">
import { onMounted, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { ask } from '../ui/ask'
import DateField from '../ui/DateField.vue'
import { attempt } from '../ui/fault'
import { fromField, now, stamp } from '../ui/time'
import { all, del, post } from '../wire/http'
import type { ProgramKey, ProgramKeyReply } from '../wire/types'

/** Creates, lists and revokes the lasting keys of programs and encoders. */
const { t } = useI18n()
const record = useRecord()
const keys = ref<ProgramKey[]>([])
const form = reactive({ name: '', user: '', address: '', encoder: false, rights: [] as string[] })
const inGroups = ref(false)
const until = ref('')
const possible = ref<string[]>([])
const fresh = ref<ProgramKeyReply>()
const load = () => attempt(async () => { keys.value = await all<ProgramKey>('/keys') })
onMounted(load)
watch(() => form.user, (user) => attempt(async () => {
  form.rights = []
  const rights = record.users.has(user) ? await all<string>(`/keys/rights/${encodeURIComponent(user)}`) : []
  if (user === form.user) possible.value = rights
}))
function allows(k: ProgramKey): string {
  if (k.encoder) return t('program_keys.encoder')
  const rights = k.rights?.map((r) => t(`right.${r}`)) ?? []
  return (k.rights_only ? rights : [t('program_keys.member'), ...rights]).join('、') || '—'
}

async function create() {
  await attempt(async () => {
    const request = { ...form, rights_only: !inGroups.value && !form.encoder, expires: fromField(until.value) }
    fresh.value = await post<ProgramKeyReply>('/keys', request)
    if (form.name === request.name) form.name = ''
  })
  await load()
}
async function revoke(k: ProgramKey) {
  if (!(await ask(t('program_keys.sure', { name: k.name }), t('situation.revoke'), true))) return
  if (await attempt(() => del(`/keys/${k.id}`)) && fresh.value?.key.id === k.id) fresh.value = undefined
  await load()
}
</script>

<template>
  <div class="panel col grow body">
    <p class="dim">{{ $t('program_keys.hint') }}</p>
    <form class="row" @submit.prevent="create">
      <label class="field">
        <span>{{ $t('program_keys.name') }}</span>
        <input v-model.trim="form.name" required maxlength="40" data-testid="key-name" />
      </label>
      <label class="field">
        <span>{{ $t('program_keys.user') }}</span>
        <input v-model.trim="form.user" required maxlength="64" data-testid="key-user" />
      </label>
      <label class="field">
        <span>{{ $t('program_keys.address') }}</span><input v-model.trim="form.address" maxlength="45" />
      </label>
      <label class="field"><span>{{ $t('situation.until') }}</span><DateField v-model="until" /></label>
      <label class="row"><input v-model="form.encoder" type="checkbox" />{{ $t('program_keys.encoder') }}</label>
      <label class="row">
        <input v-model="inGroups" type="checkbox" data-testid="key-groups" />{{ $t('program_keys.member') }}
      </label>
      <label v-for="r in possible" :key="r" class="row">
        <input v-model="form.rights" type="checkbox" :value="r" />{{ $t(`right.${r}`) }}
      </label>
      <button class="primary" data-testid="key-create">{{ $t('program_keys.create') }}</button>
    </form>
    <label v-if="fresh" class="row fresh">
      <b>{{ $t('program_keys.fresh', { name: fresh.key.name }) }}</b>
      <input class="grow" readonly :value="fresh.secret" data-testid="key-secret" />
    </label>
    <div class="scroll">
      <table v-if="keys.length">
        <thead>
          <tr>
            <th>{{ $t('program_keys.name') }}</th><th>{{ $t('program_keys.user') }}</th>
            <th>{{ $t('changed.rights') }}</th><th>{{ $t('situation.by') }}</th><th>{{ $t('situation.end') }}</th>
            <td></td>
          </tr>
        </thead>
        <tbody>
          <tr v-for="k in keys" :key="k.id">
            <td>{{ k.name }}</td><td>{{ k.user }} {{ k.address }}</td><td>{{ allows(k) }}</td>
            <td>{{ record.personOf(k.by) }} {{ stamp(k.at) }}</td>
            <td v-if="k.expires && k.expires <= now" class="bad">{{ $t('situation.expired') }}</td>
            <td v-else>{{ k.expires ? stamp(k.expires) : $t('situation.forever') }}</td>
            <td class="row-actions"><button class="small" @click="revoke(k)">{{ $t('situation.revoke') }}</button></td>
          </tr>
        </tbody>
      </table>
      <p v-else class="empty">{{ $t('program_keys.none') }}</p>
    </div>
  </div>
</template>

<style scoped>
.body { min-height: 0; }
form { align-items: flex-end; gap: var(--space-3); } label.row { min-height: 2.3rem; }
.fresh { background: var(--talk-bg); padding: .6rem; border-radius: .4rem; }
</style>
