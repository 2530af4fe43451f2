<script setup lang="ts">
import { ref } from 'vue'
import { explain } from '../ui/fault'
import { post } from '../wire/http'

/** Calls for help without a session. The server doesn't say whether the password was right. */
const props = defineProps<{ user: string; password: string }>()
const sent = ref(false)
const error = ref('')

async function call() {
  sent.value = false
  error.value = ''
  try {
    await post('/login/alert', { user: props.user, password: props.password })
    sent.value = true
  } catch (err) { error.value = explain(err) }
}
</script>

<template>
  <button type="button" class="danger" data-testid="login-alert" data-always :disabled="!user || !password" @click="call">
    {{ $t('security.login_alert') }}
  </button>
  <b v-if="sent" role="status">{{ $t('security.login_alert_sent') }}</b>
  <b v-if="error" class="bad" role="alert">{{ $t('security.login_alert_failed', { why: error }) }}</b>
</template>
