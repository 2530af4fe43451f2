<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useFloor } from '../floor/store'
import { useRecord } from '../record/store'
import { useSites } from '../sites/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { now, span } from '../ui/time'
import { toast } from '../ui/toast'
import { filmFault, useFilm } from '../video/film'
import type { What } from '../video/session'
import type { Act, Conference } from '../wire/types'
import CallDialog from './CallDialog.vue'
import MinutesList from './MinutesList.vue'
import PersonRow from './PersonRow.vue'
import ShowDialog from './ShowDialog.vue'
import StageView from './StageView.vue'
import VideoCalls from './VideoCalls.vue'
import { useConference } from './store'

/**
 * A running conference as a participant sees it: video, controls, people and minutes. `store.leads` says that
 * this user has the chair's rights, and `me.silent` that the chair has muted them. A conference is `quiet`
 * when everybody is muted, and `away` lists its sites that are cut off.
 */
const props = defineProps<{ conference: Conference }>()
const store = useConference()
const record = useRecord()
const floor = useFloor()
const film = useFilm() // this console's own camera and screen
const sites = useSites()
const { t } = useI18n()
const callDialogOpen = ref(false)
const cameraDialogOpen = ref(false)
const decision = ref('')
const c = computed(() => props.conference)
const presentCount = computed(() => store.persons.filter((p) => p.there).length)
const chairLabel = computed(() => {
  if (!c.value.chair) return t('conference.no_chair')
  return store.me?.chair ? t('conference.yours') : t('conference.chair_is', { name: record.nameOf(c.value.chair) })
})
const micLabel = computed(() => {
  if (store.me?.silent) return t('conference.muted_you')
  if (store.mic) return t(floor.keyHasMic ? 'conference.key_has_mic' : 'conference.mic_on')
  return t(floor.openLine ? 'conference.mic_in_call' : 'conference.mic_off')
})
const act = (kind: Act, more: object = {}) => attempt(() => store.act(c.value, { act: kind, ...more }))
async function end() { if (await ask(t('conference.end_sure', { name: c.value.name }), t('conference.end'), true)) await act('end') }
/** Writes the typed decision into the minutes. */
async function decide() {
  const text = decision.value.trim()
  if (text && await act('decide', { text }) && decision.value.trim() === text) decision.value = ''
}
/**
 * Whether our camera or screen is shared with this conference. It may be shared with other groups as well.
 */
const isShared = (what: What) => film.films.get(what)?.groups.includes(c.value.group) === true
async function toggleSharing(what: What) {
  if (isShared(what)) { film.withdraw(c.value.group, what); return }
  try {
    await film.share(what, c.value.group)
  } catch (err) {
    const message = filmFault(what, err)
    if (message) toast(message, 'error')
  }
}
</script>

<template>
  <div class="page hall">
    <header class="row head">
      <h2>{{ c.name }}</h2>
      <span class="chip" :class="{ on: store.leads && c.chair }">
        {{ chairLabel }}
      </span>
      <span class="dim">{{ $t('conference.there', { n: presentCount }) }} · {{ $t('conference.since', { t: span(now - c.start) }) }}</span>
      <span class="grow"></span>
      <template v-if="store.leads">
        <button
          class="small" :class="{ on: c.quiet.on }" data-testid="conference-quiet" :title="$t('conference.quiet_hint')" :aria-pressed="c.quiet.on"
          @click="act('quiet', { on: !c.quiet.on })"
        >
          {{ c.quiet.on ? $t('conference.quiet_on') : $t('conference.quiet') }}
        </button>
        <button
          class="small" :class="{ on: c.locked.on }" data-testid="conference-lock" :title="$t('conference.lock_hint')" :aria-pressed="c.locked.on"
          @click="act('lock', { on: !c.locked.on })"
        >
          {{ c.locked.on ? $t('conference.locked') : $t('conference.lock') }}
        </button>
        <button class="small" data-testid="conference-show" @click="cameraDialogOpen = true">{{ $t('conference.show') }}</button>
      </template>
      <button class="small" data-testid="conference-leave" @click="store.leave(c)">{{ $t('conference.leave') }}</button>
      <button v-if="store.leads" class="small danger" data-testid="conference-end" @click="end">{{ $t('conference.end') }}</button>
    </header>
    <p v-if="c.away?.length" class="verdict warn" role="status" data-testid="conference-away">
      {{ $t('conference.alone', { sites: c.away.map((s) => sites.nameOf(s)).join('、') }) }}
    </p>
    <div class="body">
      <div class="left">
        <StageView />
        <VideoCalls :group="c.group" />
        <div class="row tools">
          <button
            class="mic" :class="store.mic && !store.me?.silent ? 'open' : ''" data-testid="conference-mic" :data-open="store.mic" :disabled="store.me?.silent"
            :title="store.mic ? $t('conference.mic_shut') : $t('conference.mic_open')" data-always @click="store.openMic(!store.mic)"
          >
            <Icon name="mic" /> {{ micLabel }}
          </button>
          <button
            :class="{ on: store.me?.hand.on }" data-testid="conference-hand" :aria-pressed="store.me?.hand.on" @click="act('hand', { on: !store.me?.hand.on })"
          >
            <Icon name="hand" /> {{ store.me?.hand.on ? $t('conference.hand_up') : $t('conference.ask_word') }}
          </button>
          <button :class="{ on: isShared('camera') }" data-testid="conference-camera" @click="toggleSharing('camera')">
            <Icon name="camera" /> {{ isShared('camera') ? $t('conference.camera_off') : $t('conference.camera') }}
          </button>
          <button :class="{ on: isShared('screen') }" data-testid="conference-screen" @click="toggleSharing('screen')">
            <Icon name="screen" /> {{ isShared('screen') ? $t('conference.screen_off') : $t('conference.screen') }}
          </button>
        </div>
      </div>
      <aside class="panel col">
        <div class="row">
          <h3 class="grow">{{ $t('conference.people') }}</h3>
          <button v-if="store.leads" class="small primary" data-testid="conference-call" @click="callDialogOpen = true">{{ $t('conference.call') }}</button>
        </div>
        <ul class="people scroll"><PersonRow v-for="p in store.rows" :key="p.who" :conference="c" :person="p" /></ul>
        <h3>{{ $t('conference.minutes') }}</h3>
        <MinutesList :conference="c" class="scroll lines" />
        <form v-if="store.leads" class="row" @submit.prevent="decide">
          <input v-model="decision" class="grow" data-testid="conference-decision" :placeholder="$t('conference.decide_hint')" maxlength="2000" />
          <button class="small">{{ $t('conference.decide') }}</button>
        </form>
      </aside>
    </div>
    <CallDialog v-if="callDialogOpen" :conference="c" @close="callDialogOpen = false" />
    <ShowDialog v-if="cameraDialogOpen" :conference="c" @close="cameraDialogOpen = false" />
  </div>
</template>

<style scoped>
.head { padding: 0 .2rem; flex: none; }
.body { flex: 1; min-height: 0; display: grid; grid-template-columns: minmax(0, 1fr) minmax(23rem, 30%); grid-template-rows: minmax(0, 1fr); gap: .6rem; }
.left { display: flex; flex-direction: column; gap: .5rem; min-height: 0; min-width: 0; } aside { min-height: 0; }
.people { list-style: none; margin: 0; padding: 0; flex: 3; } .lines { flex: 2; min-height: 5rem; }
.mic { font-size: 1.1rem; font-weight: 600; padding: .5rem 1.1rem; min-width: 11rem; }
.mic.open { background: var(--talk-bg); border-color: var(--talk); color: var(--text); }
</style>
