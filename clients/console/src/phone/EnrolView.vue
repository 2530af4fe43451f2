<script setup lang="ts">
import { computed, ref } from 'vue'
import { codeIn, useAccount } from './account'
import { useAble } from './able'
import { useOutbox } from './outbox/store'
import ShutOut from './ShutOut.vue'
import TrustLink from './TrustLink.vue'
import { words } from './words'

// Shown until the phone is enrolled. It asks for an invitation, then for the user's name.
const account = useAccount()
const outbox = useOutbox()
const able = useAble()
/**
 * Any trace of an earlier enrolment: a refusal such as phone_revoked, the duty room's stored telephone
 * number, or unsent items.
 */
const wasEnrolled = computed(() => account.fault.startsWith('phone_') || !!account.duty || outbox.items.length > 0)
const name = ref('')
const busy = ref(false)
async function submit() {
  if (busy.value) return
  busy.value = true
  await account.enrol(name.value.trim())
  busy.value = false
}
function paste(e: Event) {
  const code = codeIn((e.target as HTMLInputElement).value)
  if (code) account.invite(code)
}
</script>

<template>
  <form class="enrol" @submit.prevent="submit">
    <ShutOut v-if="wasEnrolled && !account.invitation.code" />
    <h1>{{ words.enrol.title }}</h1>
    <p v-if="able.limits.includes('certificate')" class="warn">{{ words.limit.certificate }}</p>
    <TrustLink />
    <p v-if="account.fault" class="bad" role="alert" data-testid="enrol-fault">{{ words.enrol_fault[account.fault] ?? words.enrol_other(account.fault) }}</p>
    <template v-if="account.invitation.code">
      <p>{{ words.enrol.hint }}</p>
      <label>
        {{ words.enrol.name }}<input v-model="name" data-testid="enrol-name" autocomplete="name" maxlength="40" :placeholder="words.enrol.name_hint" required />
      </label>
      <button class="primary big" data-testid="enrol-go" :disabled="busy">{{ busy ? words.enrol.busy : words.enrol.go }}</button>
    </template>
    <template v-else>
      <p>{{ words.enrol.scan }}</p>
      <label>{{ words.enrol.paste }}<input data-testid="enrol-link" autocapitalize="off" autocomplete="off" spellcheck="false" @input="paste" /></label>
    </template>
    <p v-if="outbox.written.length">{{ words.enrol.kept(outbox.written.length) }}</p>
  </form>
</template>
