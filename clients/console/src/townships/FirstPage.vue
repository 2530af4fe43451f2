<script setup lang="ts">
import { reactive, ref } from 'vue'
import { explain } from '../ui/fault'
import { send } from '../wire/http'
import type { JoinReply } from '../wire/types'
import { saveText } from './file'
import PastedText from './PastedText.vue'

/** Gives a fresh server its join code, in place of the log-in. */
const emit = defineEmits<{ back: [] }>()
const JOIN_MS = 180_000
const request = reactive({ code: '', password: '', address: '' })
const joined = ref<JoinReply>()
const [busy, error] = [ref(false), ref('')]

async function join(): Promise<void> {
  busy.value = true
  error.value = ''
  try {
    const answer = await send('POST', '/first-page', JSON.stringify(request), { 'Content-Type': 'application/json' }, JOIN_MS)
    joined.value = await answer.json() as JoinReply
  } catch (err) { error.value = explain(err) }
  busy.value = false
}
</script>

<template>
  <div v-if="joined" class="form" data-testid="first-joined">
    <h2 role="status">{{ $t(`townships.first.${joined.user ? 'township' : 'node'}`, { ...joined, n: joined.people ?? 0 }) }}</h2>
    <template v-if="joined.user">
      <b class="warn">{{ $t('townships.first.write_down') }}</b>
      <dl>
        <dt>{{ $t('townships.first.user') }}</dt><dd>{{ joined.user }}</dd>
        <dt>{{ $t('townships.first.new_password') }}</dt><dd data-testid="first-new-password">{{ joined.password }}</dd>
        <template v-if="joined.backup_key"><dt>{{ $t('townships.first.backup_key') }}</dt><dd>{{ joined.backup_key }}</dd></template>
      </dl>
    </template>
    <template v-if="joined.reply">
      <b class="warn">{{ $t('townships.first.reply') }}</b>
      <button data-testid="first-reply" @click="saveText(joined.reply, `guantong-${joined.site}-reply.txt`)">{{ $t('townships.download') }}</button>
    </template>
    <p class="dim">{{ joined.encrypted ? '' : $t('townships.first.unencrypted') }} {{ $t('townships.first.certificate') }}</p>
    <a href="/" target="_blank" data-testid="first-go-on">{{ $t('townships.first.go_on') }}</a>
  </div>
  <form v-else class="form" @submit.prevent="join">
    <h2>{{ $t('townships.first.title') }}</h2>
    <p class="dim">{{ $t('townships.first.hint') }}</p>
    <PastedText v-model="request.code" :label="$t('townships.code')" testid="first-code" />
    <label class="field">
      <span>{{ $t('townships.first.password') }}</span>
      <input v-model="request.password" type="password" required autocomplete="off" data-testid="first-password" />
    </label>
    <label class="field">
      <span>{{ $t('townships.first.address') }}</span>
      <input v-model="request.address" maxlength="64" data-testid="first-address" />
      <small class="dim">{{ $t('townships.first.address_hint') }}</small>
    </label>
    <b v-if="error" class="warn" role="alert" data-testid="first-error">{{ error }}</b>
    <button class="primary" data-testid="first-join">{{ $t(`townships.first.${busy ? 'busy' : 'join'}`) }}</button>
    <button type="button" class="plain" @click="emit('back')">{{ $t('townships.first.back') }}</button>
  </form>
</template>

<style scoped>
dl { margin: 0; } dt { color: var(--dim); } p { margin: 0; }
dd { margin: 0 0 var(--space-2); font-family: monospace; font-size: var(--type-large); user-select: all; }
</style>
