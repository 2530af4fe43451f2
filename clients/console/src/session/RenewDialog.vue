<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { code as oneTimeCode } from '../input/text'
import { explain } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { stamp } from '../ui/time'
import { toast } from '../ui/toast'
import CodeField from './CodeField.vue'
import { useSession } from './store'

/** Extends the session by a new log-in while everything else goes on. */
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const session = useSession()
const password = ref('')
const totp = ref('')
const needsTOTP = ref(false)
const error = ref('')

async function submit() {
  error.value = ''
  try {
    if (await session.renew(password.value, oneTimeCode(totp.value))) {
      toast(t('renew.done', { at: stamp(session.expires) }))
      emit('close')
      return
    }
    needsTOTP.value = true
  } catch (err) { error.value = explain(err); totp.value = '' }
}
</script>

<template>
  <Modal :title="$t('renew.title')" @close="emit('close')">
    <form id="renew" class="form" @submit.prevent="submit">
      <p>{{ $t('renew.what', { name: session.me?.unit.name || session.name }) }}</p>
      <label class="field">
        <span>{{ $t('login.password') }}</span>
        <input v-model="password" data-testid="renew-password" type="password" autocomplete="current-password" autofocus required />
      </label>
      <CodeField v-if="needsTOTP" v-model="totp" data-testid="renew-totp" />
      <p v-if="error" class="bad" role="alert">{{ error }}</p>
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button form="renew" class="primary" data-testid="renew-submit">{{ $t('renew.submit') }}</button>
    </template>
  </Modal>
</template>
