<script setup lang="ts">
import { computed, ref } from 'vue'
import PasswordRules from './PasswordRules.vue'
import { explain } from '../ui/fault'
import { useSession } from '../session/store'

const session = useSession()
const old = ref('')
const fresh = ref('')
const again = ref('')
const error = ref('')
const differs = computed(() => again.value !== '' && again.value !== fresh.value)

async function submit() {
  if (again.value && differs.value) return
  error.value = ''
  try { await session.changePassword(old.value, fresh.value) } catch (err) { error.value = explain(err) }
}
</script>

<template>
  <div class="page-center">
    <form class="panel form" @submit.prevent="submit">
      <h2>{{ $t(session.phase === 'password' ? 'password.title' : 'reason.password_expired') }}</h2>
      <p v-if="session.phase === 'password'" class="dim">{{ $t('password.why') }}</p>
      <PasswordRules />
      <label class="field">
        <span>{{ $t('password.old') }}</span>
        <input v-model="old" data-testid="pw-old" type="password" autocomplete="current-password" autofocus required />
      </label>
      <label class="field">
        <span>{{ $t('password.new') }}</span>
        <input v-model="fresh" data-testid="pw-new" type="password" autocomplete="new-password" required />
      </label>
      <label class="field">
        <span>{{ $t('password.again') }}</span>
        <input v-model="again" data-testid="pw-again" type="password" autocomplete="new-password" />
      </label>
      <p v-if="differs" class="warn" role="alert">{{ $t('password.differs') }}</p>
      <p v-if="error" class="bad" role="alert">{{ error }}</p>
      <div class="row">
        <button class="primary grow" data-testid="pw-submit" :disabled="differs">{{ $t('password.submit') }}</button>
        <button type="button" @click="session.logout()">{{ $t('ui.logout') }}</button>
      </div>
    </form>
  </div>
</template>

<style scoped>
.page-center { flex: 1; display: grid; place-items: center; }
form { width: min(28rem, 92vw); padding: 1.6rem; }
</style>
