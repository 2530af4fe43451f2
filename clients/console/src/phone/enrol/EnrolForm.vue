<script setup lang="ts">
import { useSession } from '../../session/store'
import { useAccount } from '../account'
import { words } from '../words'
import { useEnrolment } from './form'
import { enrolWords } from './words'

// Says what an invitation leads to, and finds out who is behind the phone.
const { form, read, begin, text, prove, claim, deny } = useEnrolment()
const [account, session] = [useAccount(), useSession()]
void read()
</script>

<template>
  <form v-if="!form.preview" @submit.prevent="read">
    <slot />
    <p v-if="form.busy">{{ enrolWords.reading }}</p>
    <button v-else class="primary big" data-testid="enrol-retry">{{ enrolWords.retry }}</button>
  </form>
  <form v-else-if="account.phone && session.me?.unit.self_named && form.same === undefined" @submit.prevent>
    <h1>{{ enrolWords.same(account.phone.name) }}</h1>
    <p v-if="form.preview.person">{{ enrolWords.code_of(form.preview.person) }}</p>
    <button class="primary big" data-testid="enrol-same" @click="form.same = true; form.name = account.phone.name">
      {{ enrolWords.same_yes }}
    </button>
    <button data-testid="enrol-other" @click="form.same = false">{{ enrolWords.same_no }}</button>
  </form>
  <form v-else-if="form.found" @submit.prevent="prove">
    <h1 data-testid="enrol-person">{{ enrolWords.you(form.found.person ?? '') }}</h1>
    <p class="dim">{{ form.found.org }}</p>
    <p>{{ enrolWords.found }}</p>
    <slot />
    <template v-if="form.texted">
      <label>
        {{ enrolWords.proof }}
        <input v-model.trim="form.proof" data-testid="enrol-proof" inputmode="numeric" autocomplete="one-time-code" required />
      </label>
      <button class="primary big" data-testid="enrol-prove" :disabled="form.busy">{{ enrolWords.confirm }}</button>
    </template>
    <button
      v-if="form.found.can_text" type="button" :class="{ primary: !form.texted }" data-testid="enrol-text"
      :disabled="form.busy" @click="text"
    >
      {{ enrolWords[form.texted ? 'text_again' : 'text'] }}
    </button>
    <button
      type="button" :class="{ primary: !form.found.can_text }" data-testid="enrol-claim" :disabled="form.busy"
      @click="claim"
    >
      {{ enrolWords.ask }}
    </button>
    <small>{{ enrolWords.ask_hint }}</small>
    <button type="button" class="plain" @click="deny">{{ enrolWords.not_me }}</button>
  </form>
  <form v-else @submit.prevent>
    <p v-if="account.phone && !form.same" class="warn">{{ enrolWords.replaces(account.phone.name) }}</p>
    <p class="dim" data-testid="enrol-site">{{ form.preview.site }}</p>
    <template v-if="form.preview.person">
      <h1 data-testid="enrol-person">{{ enrolWords.you(form.preview.person) }}</h1>
      <p class="dim">{{ form.preview.org }}</p>
    </template>
    <template v-else>
      <h1 data-testid="enrol-team">{{ form.preview.team ? enrolWords.join(form.preview.team) : words.enrol.title }}</h1>
      <label>
        {{ words.enrol.name }}
        <input v-model="form.name" data-testid="enrol-name" autocomplete="name" maxlength="36" :placeholder="words.enrol.name_hint" />
      </label>
      <label v-if="form.preview.team">
        {{ enrolWords.mobile }}
        <input v-model="form.mobile" data-testid="enrol-mobile" type="tel" autocomplete="tel" maxlength="24" />
      </label>
      <small v-if="form.preview.approve">{{ enrolWords.approve }}</small>
    </template>
    <slot />
    <small data-testid="enrol-kept">
      {{ enrolWords.kept(form.preview.recording_days, form.preview.message_days) }}{{ enrolWords.seen }}
    </small>
    <small>{{ enrolWords.place }}</small>
    <!-- Neither is the form's default: the key Enter is no consent. -->
    <button type="button" class="primary big" data-testid="enrol-go" :disabled="form.busy" @click="begin(true)">
      {{ form.busy ? words.enrol.busy : enrolWords.go }}
    </button>
    <button type="button" data-testid="enrol-go-hidden" :disabled="form.busy" @click="begin(false)">
      {{ enrolWords.go_hidden }}
    </button>
    <template v-if="form.preview.person">
      <button type="button" class="plain" data-testid="enrol-not-me" @click="deny">{{ enrolWords.not_me }}</button>
      <label class="dim">{{ enrolWords.label }}<input v-model="form.name" data-testid="enrol-name" maxlength="36" /></label>
    </template>
  </form>
</template>
