<script setup lang="ts">
import { onMounted, onUnmounted, reactive, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { words } from '../mumble/words'
import QrCode from '../phone/invite/QrCode.vue'
import { useRecord } from '../record/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import UnitField from '../ui/UnitField.vue'
import { del, get, post, save } from '../wire/http'
import type { Num, TAKDeviceInfo, TAKDevices, TAKPackage } from '../wire/types'

/** Hands out, lists and revokes the data packages of TAK apps and feeds. */
const POLL_MS = 5000
const { t } = useI18n()
const record = useRecord()
const devices = shallowRef<TAKDevices>()
/** The owner is 'person', 'feed' or a partner's ID. */
const form = reactive({ name: '', owner: 'person', unit: undefined as Num | undefined })
const fresh = ref<TAKPackage & { name: string }>()

const load = async () => { devices.value = await get<TAKDevices>('/tak/devices') }
onMounted(() => attempt(load))
const timer = setInterval(() => { if (!document.hidden) load().catch(() => undefined) }, POLL_MS)
onUnmounted(() => clearInterval(timer))

function ownerOf(d: TAKDeviceInfo): string {
  if (d.feed) return t('tak.feed')
  if (d.user) return record.personOf(d.user)
  return t('tak.of_partner', { name: devices.value?.partners?.find((p) => p.id === d.partner)?.name })
}
function download(): void {
  const octets = Uint8Array.from(atob(fresh.value!.zip ?? ''), (c) => c.charCodeAt(0))
  save(URL.createObjectURL(new Blob([octets], { type: 'application/zip' })), `tak-${fresh.value!.id.slice(0, 8)}.zip`)
}
const create = () => attempt(async () => {
  const { name, owner, unit } = form
  const whose = { person: { unit }, feed: { feed: true } }[owner] ?? { partner: owner }
  fresh.value = { ...await post<TAKPackage>('/tak/devices', { name, ...whose }), name }
  if (form.name === name) form.name = ''
  download()
  await load()
})
async function revoke(d: TAKDeviceInfo): Promise<void> {
  if (!(await ask(t('tak.sure', { name: d.name, owner: ownerOf(d) }), t('tak.revoke'), true))) return
  await attempt(async () => {
    await del(`/tak/devices/${d.id}`)
    if (fresh.value?.id === d.id) fresh.value = undefined
    await load()
  })
}
</script>

<template>
  <div v-if="devices" class="panel col grow body" data-testid="tak-tab">
    <p class="dim">{{ devices.address ? $t('tak.hint', { address: devices.address }) : $t('reason.tak_off') }}</p>
    <form v-if="devices.address" class="row" @submit.prevent="create">
      <label class="field">
        <span>{{ $t('tak.owner') }}</span>
        <select v-model="form.owner" data-testid="tak-owner">
          <option value="person">{{ $t('tak.person') }}</option>
          <option v-for="p in devices.partners" :key="p.id" :value="p.id">
            {{ $t('tak.of_partner', { name: p.name }) }}
          </option>
          <option value="feed">{{ $t('tak.feed') }}</option>
        </select>
      </label>
      <label v-if="form.owner === 'person'" class="field">
        <span>{{ $t('tak.who') }}</span><UnitField v-model="form.unit" own required data-testid="tak-unit" />
      </label>
      <label class="field">
        <span>{{ $t('tak.name') }}</span>
        <input v-model.trim="form.name" required maxlength="20" data-testid="tak-name" />
      </label>
      <button class="primary" data-testid="tak-create">{{ $t('tak.create') }}</button>
    </form>
    <p v-if="fresh" class="row fresh" role="status">
      <b class="grow">{{ $t('tak.fresh', { name: fresh.name }) }}</b>
      <button class="small" @click="download">{{ $t('tak.again') }}</button>
    </p>
    <div v-if="fresh?.mumble" class="row fresh" data-testid="tak-mumble">
      <div class="code"><QrCode :text="fresh.mumble.link" :label="words.open" /></div>
      <div class="col grow">
        <b>{{ $t('tak.voice') }}</b>
        <code>{{ fresh.mumble.link }}</code>
        <small>{{ words.key }} {{ fresh.mumble.tls_only ? words.tls_only : '' }} {{ words.once }}</small>
        <small>{{ words.fingerprint }} <code>{{ fresh.mumble.fingerprint }}</code></small>
      </div>
    </div>
    <div class="scroll">
      <table v-if="devices.items?.length">
        <thead>
          <tr>
            <th>{{ $t('tak.name') }}</th><th>{{ $t('tak.owner') }}</th><th>{{ $t('tak.state') }}</th>
            <th>{{ $t('tak.by') }}</th><td></td>
          </tr>
        </thead>
        <tbody>
          <tr v-for="d in devices.items" :key="d.id" data-testid="tak-device">
            <td>{{ d.name }}</td><td>{{ ownerOf(d) }}</td>
            <td :class="{ dim: !d.online }">{{ $t(d.online ? 'tak.online' : 'tak.offline') }}</td>
            <td>{{ record.personOf(d.by) }} {{ stamp(d.at) }}</td>
            <td class="row-actions">
              <button class="small" data-testid="tak-revoke" @click="revoke(d)">{{ $t('tak.revoke') }}</button>
            </td>
          </tr>
        </tbody>
      </table>
      <p v-else class="empty">{{ $t('tak.none') }}</p>
    </div>
  </div>
</template>

<style scoped>
.body { min-height: 0; }
form { align-items: flex-end; gap: var(--space-3); }
.fresh { background: var(--talk-bg); padding: .6rem; border-radius: .4rem; }
.code { width: 9rem; }
code { word-break: break-all; user-select: all; }
</style>
