<script setup lang="ts">
import { computed, ref } from 'vue'
import { codeIn, useAccount } from './account'
import { useAble } from './able'
import { useEnded } from './ended'
import { insideChatApp } from './enrol/app'
import EnrolForm from './enrol/EnrolForm.vue'
import LeaveApp from './enrol/LeaveApp.vue'
import { enrolWords } from './enrol/words'
import LanguageKey from './LanguageKey.vue'
import { reasonOf } from './reasons'
import ShutOut from './ShutOut.vue'
import TrustLink from './TrustLink.vue'
import { words } from './words'

// Shown until the phone is enrolled. It asks for an invitation, then who the user is.
const account = useAccount()
const { left } = useEnded()
const able = useAble()
/**
 * Any trace of an earlier enrolment: a refusal such as phone_revoked, the duty room's stored telephone
 * number, or a call for help.
 */
const wasEnrolled = computed(() => account.fault.startsWith('phone_') || !!account.duty
  || !!left.refusedAt || left.calls.length > 0)
const inChatApp = ref(insideChatApp())
const fault = computed(() => account.fault && (enrolWords.value.fault[account.fault]
  ?? words.value.enrol_fault[account.fault] ?? words.value.enrol_other(reasonOf(account.fault))))
function paste(e: Event) {
  const code = codeIn((e.target as HTMLInputElement).value)
  if (code) account.invite(code)
}
</script>

<template>
  <div class="enrol">
    <LanguageKey class="language" />
    <button v-if="account.phone" data-testid="enrol-back" @click="account.leaveInvitation()">
      {{ enrolWords.back(account.phone.name) }}
    </button>
    <template v-if="!account.invitation.code">
      <ShutOut v-if="wasEnrolled && !account.phone" />
      <h1>{{ words.enrol.title }}</h1>
      <p v-if="fault" class="bad" role="alert" data-testid="enrol-fault">{{ fault }}</p>
      <p>{{ words.enrol.hint }} {{ words.enrol.scan }}</p>
      <label>{{ words.enrol.paste }}<input data-testid="enrol-link" autocapitalize="off" autocomplete="off" spellcheck="false" @input="paste" /></label>
    </template>
    <LeaveApp v-else-if="inChatApp" :code="account.invitation.code" @stay="inChatApp = false" />
    <EnrolForm v-else :key="account.invitation.code">
      <p v-if="fault" class="bad" role="alert" data-testid="enrol-fault">{{ fault }}</p>
    </EnrolForm>
    <p v-if="able.limits.includes('certificate')" class="warn">{{ words.limit.certificate }}</p>
    <TrustLink />
    <p v-if="left.deletedIDs.length" data-testid="enrol-deleted">{{ words.enrol.deleted(left.deletedIDs.length) }}</p>
  </div>
</template>
