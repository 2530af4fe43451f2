<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { toast } from '../ui/toast'
import { post } from '../wire/http'
import type { ID, PartnerReply } from '../wire/types'

/** Adds a partner, and shows once what it must be given. */
const emit = defineEmits<{ close: []; added: [ID] }>()
const { t } = useI18n()
const ways = ['account', 'invite', 'accept'] as const
const way = ref<typeof ways[number]>('account')
const [name, invitation, addresses] = [ref(''), ref(''), ref('')]
const made = ref<PartnerReply>()
const ready = computed(() => !!name.value.trim() && (way.value !== 'accept' || !!invitation.value.trim()))
const handOut = computed(() => made.value?.invitation ?? `${location.origin}/partner.html#${made.value?.secret}`)

const add = () => attempt(async () => {
  const reply = await post<PartnerReply>('/partners', {
    name: name.value, kind: way.value === 'account' ? 'account' : 'site',
    invitation: way.value === 'accept' ? invitation.value : undefined,
    addresses: addresses.value.split(/[\s,，]+/).filter(Boolean),
  })
  emit('added', reply.partner.id)
  if (way.value === 'accept') emit('close'); else made.value = reply
})
const shown = ref<HTMLTextAreaElement>()
async function copy(): Promise<void> {
  shown.value?.select() // without clipboard access the user can copy by keyboard
  const copied = navigator.clipboard && await attempt(() => navigator.clipboard.writeText(handOut.value))
  if (copied) toast(t('partners.copied'))
}
</script>

<template>
  <Modal :title="$t('partners.add')" @close="emit('close')">
    <div v-if="made" class="form">
      <label class="field">
        <span>{{ $t(`partners.hand_out.${made.partner.kind}`) }}</span>
        <textarea ref="shown" readonly rows="5" :value="handOut" data-testid="partner-secret"></textarea>
      </label>
      <p v-if="made.addresses" class="dim">{{ $t('partners.connects_to', { list: made.addresses.join('、') }) }}</p>
    </div>
    <form v-else id="add-partner" class="form" @submit.prevent="add">
      <label class="field">
        <span>{{ $t('partners.name') }}</span><input v-model="name" required maxlength="40" data-testid="partner-name" />
      </label>
      <label v-for="w in ways" :key="w">
        <input v-model="way" type="radio" :value="w" :data-testid="`partner-${w}`" /> {{ $t(`partners.way.${w}`) }}
      </label>
      <label v-if="way === 'invite'" class="field">
        <span>{{ $t('partners.addresses') }}</span><input v-model="addresses" placeholder="192.0.2.10:8443" />
      </label>
      <label v-if="way === 'accept'" class="field">
        <span>{{ $t('partners.invitation') }}</span>
        <textarea v-model="invitation" required rows="4" data-testid="partner-invitation"></textarea>
      </label>
    </form>
    <template #actions>
      <button v-if="made" class="primary" @click="copy">{{ $t('partners.copy') }}</button>
      <button v-else class="primary" form="add-partner" :disabled="!ready" data-testid="partner-save">
        {{ $t('partners.add') }}
      </button>
    </template>
  </Modal>
</template>
