<script setup lang="ts">
import { computed, defineAsyncComponent, ref } from 'vue'
import { useLink } from '../session/link'
import { useSettings } from '../ui/settings'
import { useVoice } from '../voice/store'
import { useAccount } from './account'
import { useAble } from './able'
import KeySettings from './KeySettings.vue'
import LanguageKey from './LanguageKey.vue'
import { thrifts } from './pace'
import { usePlace } from './place'
import { useRadio } from './radio'
import { useSaved } from './saved'
import ScreenOff from './ScreenOff.vue'
import TrustLink from './TrustLink.vue'
import { words } from './words'

/** The phone's settings tab. "Thrift" is the data-saving mode. */
const settings = useSettings()
const account = useAccount()
const place = usePlace()
const radio = useRadio()
const voice = useVoice()
const capabilities = useAble()
const saved = useSaved()
const link = useLink()
/** It comes late, so that its styles don't delay the first paint. */
const MumbleApps = defineAsyncComponent(() => import('../mumble/MumbleApps.vue'))
const leaving = ref(false)
const themes = computed(() => [['system', words.value.more.system], ['light', words.value.more.light], ['dark', words.value.more.dark]] as const)
</script>

<template>
  <div class="more">
    <p v-if="account.phone"><b>{{ words.more.unit(account.phone.name, String(account.phone.unit)) }}</b></p>
    <p v-if="saved.fresh">{{ words.more.fresh }}</p>
    <section v-if="capabilities.limits.length">
      <h2>{{ words.more.limits }}</h2>
      <p v-for="l in capabilities.limits" :key="l" class="warn" :data-testid="`limit-${l}`">
        {{ words.limit[l] }}
      </p>
      <button v-if="capabilities.limits.some((l) => l.startsWith('mic_'))" @click="voice.openMic()">{{ words.retry }}</button>
    </section>
    <TrustLink />
    <ScreenOff />
    <MumbleApps v-if="link.ever" />
    <label><input type="checkbox" :checked="place.on" @change="place.turn(!place.on)" /><span>{{ words.more.place }}</span></label>
    <KeySettings />
    <h2>{{ words.more.thrift }}</h2>
    <div class="choice" role="radiogroup" :aria-label="words.more.thrift">
      <button
        v-for="t in thrifts" :key="t" role="radio" :aria-checked="radio.thrift === t" :class="{ on: radio.thrift === t }" :data-testid="`thrift-${t}`"
        @click="radio.thrift = t"
      >
        {{ words.more.thrifts[t] }}
      </button>
    </div>
    <p class="dim">{{ words.more.thrift_hint }}</p>
    <h2>{{ words.more.look }}</h2>
    <div class="choice" role="radiogroup" :aria-label="words.more.look">
      <button
        v-for="[theme, name] in themes" :key="theme" role="radio" :aria-checked="settings.theme === theme" :class="{ on: settings.theme === theme }"
        :data-testid="`look-${theme}`" @click="settings.theme = theme"
      >
        {{ name }}
      </button>
    </div>
    <LanguageKey />
    <p class="dim">{{ words.more.install_hint }}</p>
    <button v-if="!leaving" data-testid="leave" @click="leaving = true">{{ words.more.leave }}</button>
    <div v-else class="sure">
      <p>{{ words.more.leave_sure }}</p><button @click="leaving = false">{{ words.cancel }}</button>
      <button class="danger" data-testid="leave-sure" @click="account.quit()">{{ words.more.leave }}</button>
    </div>
  </div>
</template>
