<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import NumberPicker from '../people/NumberPicker.vue'
import QrCode from '../phone/invite/QrCode.vue'
import { useRecord } from '../record/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { all, del, post } from '../wire/http'
import type { Num, StreamKey, StreamKeyReply } from '../wire/types'
import { useVideo } from './store'

/** Makes and revokes the addresses to which drones' apps and encoders send by RTMP. */
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const [record, video] = [useRecord(), useVideo()]
const keys = ref<StreamKey[]>([])
const [name, groups] = [ref(''), ref<Num[]>([])]
const fresh = ref<StreamKeyReply>()
const sending = computed(() =>
  new Set([...video.sources.values()].filter((s) => s.online && !s.site && s.kind === 'drone').map((s) => s.name)))

const load = () => attempt(async () => { keys.value = await all<StreamKey>('/video/keys') })
onMounted(load)
const add = () => attempt(async () => {
  await attempt(async () => {
    const sent = name.value
    fresh.value = await post<StreamKeyReply>('/video/keys', { name: name.value.trim(), groups: groups.value })
    if (name.value === sent) name.value = ''
  })
  await load()
})
async function revoke(key: StreamKey): Promise<void> {
  if (!await ask(t('video.stream.revoke_sure', { name: key.name }), t('video.stream.revoke'), true)) return
  if (await attempt(() => del(`/video/keys/${key.id}`)) && fresh.value?.key.id === key.id) fresh.value = undefined
  await load()
}
</script>

<template>
  <Modal :title="$t('video.stream.title')" long @close="emit('close')">
    <section v-if="fresh" class="col">
      <b role="status">{{ $t('video.stream.fresh', { name: fresh.key.name }) }}</b>
      <div class="addresses">
        <div v-for="address in fresh.addresses" :key="address" class="col">
          <QrCode :text="address" :label="address.split(':')[0].toUpperCase()" class="code" />
          <input
            readonly :value="address" :aria-label="$t('video.stream.address')" data-testid="stream-address"
            @focus="($event.target as HTMLInputElement).select()"
          />
        </div>
      </div>
    </section>
    <form v-else class="form" @submit.prevent="add">
      <label class="field">
        <span>{{ $t('video.stream.name') }}</span>
        <input v-model="name" required maxlength="60" :placeholder="$t('video.stream.example')" data-testid="stream-name" />
      </label>
      <div class="field">
        <span>{{ $t('video.stream.groups') }}</span>
        <NumberPicker v-model="groups" :kinds="['group']" />
      </div>
      <button class="primary" :disabled="!name.trim()" data-testid="stream-add">{{ $t('video.stream.add') }}</button>
    </form>
    <p v-for="key in keys" :key="key.id" class="row" data-testid="stream-key">
      <b>{{ key.name }}</b>
      <span class="grow ellipsis dim">{{ key.groups?.map(record.nameOf).join('、') }}</span>
      <span :class="sending.has(key.name) ? 'good' : 'dim'">{{ $t(`video.stream.${sending.has(key.name) ? 'on' : 'off'}`) }}</span>
      <button class="small" @click="revoke(key)">{{ $t('video.stream.revoke') }}</button>
    </p>
  </Modal>
</template>

<style scoped>
.addresses { display: flex; flex-wrap: wrap; gap: var(--space-3); } .addresses > * { flex: 1 1 22rem; }
.code { width: 11rem; margin: auto; }
p { margin: var(--space-2) 0 0; }
</style>
