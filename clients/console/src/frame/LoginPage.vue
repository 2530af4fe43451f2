<script setup lang="ts">
import { computed, ref } from 'vue'
import { nameplate } from './nameplate'
import SiteEmblem from './SiteEmblem.vue'
import LoginAlert from '../security/LoginAlert.vue'
import { explain } from '../ui/fault'
import { useSettings } from '../ui/settings'
import { code as oneTimeCode, compact } from '../input/text'
import { useVoice } from '../voice/store'
import CodeField from '../session/CodeField.vue'
import { useSession } from '../session/store'
import FirstPage from '../townships/FirstPage.vue'
import { get } from '../wire/http'
import type { FirstPage as Freshness } from '../wire/types'

const session = useSession()
const settings = useSettings()
const user = ref('')
const password = ref('')
const totp = ref('')
const needsTOTP = ref(false)
const busy = ref(false)
const error = ref('')
const secure = computed(() => window.isSecureContext)
const [isFresh, joins] = [ref(false), ref(false)]
get<Freshness>('/first-page').then((page) => { isFresh.value = page.open }, () => undefined) // a log-in tells of a fault

async function submit() {
  busy.value = true
  error.value = ''
  const login = session.login(compact(user.value), password.value, oneTimeCode(totp.value))
  // Browsers allow sound only after a click; this is the first one. It takes time, so the request goes first.
  void useVoice().tones.unblock()
  try { needsTOTP.value = !(await login) } catch (err) {
    error.value = explain(err)
    totp.value = ''
  }
  busy.value = false
}
</script>

<template>
  <main class="login">
    <header class="night">
      <SiteEmblem />
      <h1>{{ nameplate?.name || $t('app.title') }}</h1>
      <p>{{ $t('frame.motto') }}</p>
      <small>{{ $t('frame.product') }}</small>
    </header>
    <FirstPage v-if="joins" @back="joins = false" />
    <form v-else class="form" @submit.prevent="submit">
      <h2>{{ $t('app.title') }}</h2>
      <p v-if="!secure" class="alarm" role="alert">{{ $t('notice.insecure') }}</p>
      <p v-if="session.reason" class="note" role="status">{{ $te(`bye.${session.reason}`) ? $t(`bye.${session.reason}`) : $t('bye.session_ended') }}</p>
      <label class="field">
        <span>{{ $t('login.user') }}</span>
        <input v-model="user" data-testid="login-user" autocomplete="username" autofocus required />
      </label>
      <label class="field">
        <span>{{ $t('login.password') }}</span>
        <input v-model="password" data-testid="login-password" type="password" autocomplete="current-password" required />
      </label>
      <CodeField v-if="needsTOTP" v-model="totp" data-testid="login-totp" />
      <small v-if="needsTOTP" class="dim">{{ $t('security.no_code') }}</small>
      <p v-if="error" class="alarm" role="alert">{{ error }}</p>
      <button class="primary big" data-testid="login-submit">{{ busy ? $t('login.busy') : $t('login.submit') }}</button>
      <LoginAlert v-if="error || needsTOTP" :user="compact(user)" :password="password" />
      <button v-if="isFresh" type="button" data-testid="first-open" @click="joins = true">{{ $t('townships.first.link') }}</button>
      <a class="guide" href="/help/" target="_blank">{{ $t('keys.guide') }}</a>
      <a class="guide" href="/trust/" target="_blank">{{ $t('notice.do_install') }}</a>
      <button type="button" class="plain small" @click="settings.locale = settings.locale === 'en' ? 'zh-CN' : 'en'">
        {{ settings.locale === 'en' ? '中文' : 'English' }}
      </button>
    </form>
  </main>
</template>

<style scoped>
.login { flex: 1; display: flex; flex-wrap: wrap; overflow: auto; background: var(--panel); }
header {
  flex: 1 1 26rem; display: grid; align-content: center; gap: var(--space-4); padding: 2rem 7vw;
  background: repeating-radial-gradient(
    circle at 100% 100%, var(--frame) 0 6rem, var(--frame-light) 6.06rem 6.12rem, var(--frame) 6.18rem
  );
}
.emblem { font-size: 2.4rem; } h1 { font-size: 2.6rem; letter-spacing: .05em; } h2 { font-size: 1.6rem; }
header p { font-size: var(--type-title); } header small { color: var(--dim); font-size: 1rem; }
.login > .form { width: min(32rem, 100%); margin: auto; padding: 2rem min(4.5rem, 8vw); gap: var(--space-4); }
form :deep(input) { font-size: 1.15rem; min-height: 2.7rem; }
.guide { text-align: center; }
.big { font-size: 1.15rem; min-height: 2.9rem; }
.alarm { background: var(--bad-bg); border-left: .3rem solid var(--bad); padding: .5rem .7rem; margin: 0; }
.note { background: var(--wait-bg); border-left: .3rem solid var(--wait); padding: .5rem .7rem; margin: 0; }
</style>
