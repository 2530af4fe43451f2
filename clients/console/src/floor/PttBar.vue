<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import Icon from '../ui/Icon.vue'
import { useSettings } from '../ui/settings'
import { local as localNow, span } from '../ui/time'
import { useVoice } from '../voice/store'
import OnAir from '../video/OnAir.vue'
import { precedences } from '../ui/precedences'
import EmergencyButton from './EmergencyButton.vue'
import HearingPanel from './HearingPanel.vue'
import TalkLine from './TalkLine.vue'
import { useFloor } from './store'
import { useI18n } from 'vue-i18n'

/** slim: the smaller bar for pages where people rarely talk. The talk key works there, too. */
defineProps<{ slim?: boolean }>()
const { t, te } = useI18n()
const floor = useFloor()
const record = useRecord()
const voice = useVoice()
const session = useSession()
const settings = useSettings()
const ptt = floor.view

const names = computed(() => floor.selected.map((talk) => ({ talk, name: nameOf(talk) })))
const nameOf = (talk: string) => (talk.startsWith('call:') ? t('calls.private') : record.nameOf(Number(talk)))
/** `canTalk` is true, or the reason why not. */
const ready = computed(() => voice.canTalk === true)
const emergency = computed(() => floor.selected.some((talk) => floor.emergencyTalks.has(talk)))
/** A talker without a unit has only a burst. */
const somebodyTalks = computed(() => ptt.state !== 'granted'
  && floor.selected.map((talk) => floor.states.get(talk)).some((s) => s?.talker || s?.burst))
function causeText(c: string): string {
  if (te(`cause.${c}`)) return t(`cause.${c}`)
  return te(`reason.${c}`) ? t(`reason.${c}`) : t('cause.other')
}

const headline = computed(() => {
  if (voice.silent && ptt.state !== 'idle') return t('ptt.no_sound')
  switch (ptt.state) {
    case 'granted':
      if (emergency.value) return t('ptt.emergency')
      return ptt.hearing > 0 ? t('ptt.talking') : t('ptt.nobody')
    case 'requesting': return t('ptt.requesting')
    case 'queued': return ptt.place ? t('ptt.queued', { n: ptt.place }) : t('ptt.queued_plain')
    case 'denied': return causeText(ptt.cause)
    default:
      if (!ready.value) return causeText(String(voice.canTalk))
      return floor.selected.length ? t('ptt.idle') : t('ptt.none')
  }
})
/** How long before the talk-time limit the remaining seconds are shown. */
const COUNTDOWN_MS = 10500
const talkedMs = computed(() => (ptt.state === 'granted' ? localNow.value - ptt.since : 0))
const remainingMs = computed(() => (ptt.limit ? ptt.limit * 1000 - talkedMs.value : Infinity))
/** One press asks every selected group for the floor, and each gives its own answer. */
const answersDiffer = computed(() => { const a = Object.values(ptt.answers); return a.length > 1 && new Set(a).size > 1 })

function down(e: PointerEvent) {
  if (e.button !== 0) return
  ;(e.currentTarget as HTMLElement).setPointerCapture(e.pointerId)
  floor.held.press('pointer')
}
const up = () => { floor.held.release('pointer'); floor.held.release('enter') }
function enter(e: KeyboardEvent) { if (!e.repeat && !e.metaKey) floor.held.press('enter') }
</script>

<template>
  <footer class="bar noprint" :class="{ slim }">
    <EmergencyButton />
    <TalkLine v-if="slim" />
    <section v-else class="aim" :aria-label="$t('ptt.to')">
      <div class="row names">
        <span class="dim">{{ names.length > 1 ? $t('ptt.to_many', { n: names.length }) : $t('ptt.to') }}</span>
        <span v-for="n in names" :key="n.talk" class="chip on" :data-answer="ptt.answers[n.talk]">
          {{ n.name }}<i v-if="answersDiffer">{{ $t(`ptt.answer.${ptt.answers[n.talk]}`) }}</i>
          <button
            v-if="names.length > 1 || n.talk.startsWith('call:')" class="plain x"
            :aria-label="$t('groups.deselect', { name: n.name })" @click="floor.select(n.talk, false)"
          >✕</button>
        </span>
        <span v-if="!names.length" class="warn">{{ $t('ptt.choose') }}</span>
      </div>
      <TalkLine class="talkers" />
      <div class="row options">
        <select
          v-model="floor.precedence" :class="{ hot: floor.precedence.startsWith('flash') }" data-testid="precedence"
          :aria-label="$t('precedence.label')" :title="$t('precedence.label')"
          @change="($event.target as HTMLElement).blur()"
        >
          <option v-for="p in [...precedences].reverse()" :key="p" :value="p">{{ $t(`precedence.${p}`) }}</option>
        </select>
        <button
          v-if="session.has('break_in')" class="small" :class="{ on: floor.breakIn }" :aria-pressed="floor.breakIn"
          :style="{ visibility: floor.breakIn || somebodyTalks ? undefined : 'hidden' }" data-testid="break-in"
          :title="$t('ptt.break_in_hint')" @click="floor.breakIn = !floor.breakIn"
        >
          {{ $t('ptt.break_in') }}
        </button>
      </div>
    </section>
    <span class="sr" role="status" aria-live="assertive">{{ ptt.state === 'idle' ? '' : headline }}</span>
    <button
      class="ptt" data-testid="ptt" data-hold
      :class="[ptt.state, { notready: !ready, emergency, nobody: ptt.state === 'granted' && (!ptt.hearing || voice.silent) }]"
      :title="$t('ptt.aria')" :aria-pressed="ptt.state === 'granted'" @pointerdown.prevent="down" @pointerup="up" @pointercancel="up" @lostpointercapture="up"
      @touchstart.prevent @contextmenu.prevent @keydown.enter.prevent="enter" @blur="up"
    >
      <span
        data-testid="ptt-state" :data-state="ptt.state" :data-cause="ptt.cause || undefined" :data-pressed-at="ptt.pressedAt || undefined"
        :data-granted-at="ptt.grantedAt || undefined" :data-hearing="ptt.hearing"
      >
        <Icon name="mic" />{{ headline }}
      </span>
      <small v-if="ptt.state === 'granted'">
        {{ span(talkedMs) }}<template v-if="remainingMs < COUNTDOWN_MS"> ·
          <b class="pulse">{{ $t('ptt.left', { n: Math.max(0, Math.ceil(remainingMs / 1000)) }) }}</b>
        </template>
      </small>
      <small v-else-if="ptt.state === 'queued'">{{ $t('ptt.wait') }}</small>
      <small v-else-if="slim" class="ellipsis" data-testid="ptt-target">{{ names.map((n) => n.name).join('、') }}</small>
      <small v-else>
        {{ settings.pttKey === 'Space' ? $t('ptt.hint') : $t('ptt.hint_key', { key: settings.pttKey }) }}
      </small>
    </button>
    <HearingPanel v-if="!slim" :talks="names" />
    <OnAir />
  </footer>
</template>

<style scoped>
.bar {
  display: grid; grid-template-columns: auto minmax(14rem, 1.5fr) minmax(14rem, 1fr) minmax(9rem, 20rem); gap: 1rem;
  padding: .4rem .6rem;
  background: var(--panel); border-top: 1px solid var(--line); align-items: center;
}
.aim { display: grid; grid-template-columns: minmax(0, 1fr) auto; align-items: center; gap: 0 .45rem; }
.names { gap: .15rem .4rem; max-height: 3.5rem; overflow: auto; } .talkers { font-size: var(--type-small); }
.x { min-height: 0; padding: 0 .1rem; font-size: .8rem; } i { font-style: normal; color: var(--wait); font-size: .85em; }
.options { grid-area: 1 / 2 / 3; gap: var(--space-1); }
select {
  min-height: 1.8rem; padding: 0 1.4em 0 var(--space-2); border: 0; background-color: var(--quiet);
  font-size: var(--type-small);
}
.hot { background-color: var(--wait); color: var(--wait-ink); }
.ptt {
  min-height: 3.5rem; padding: 0 .5rem; display: grid; align-content: center; justify-items: center;
  border: 2px solid var(--key); background: var(--key);
  color: var(--key-ink); border-radius: .8rem; touch-action: none; user-select: none; white-space: normal;
}
.ptt span { font-size: var(--type-title); font-weight: 700; line-height: 1.15; } .ptt .icon { margin-right: .3em; }
.ptt small { max-width: 100%; font-size: var(--type-small); color: inherit; }
.ptt.requesting { border: 2px dashed var(--key-edge); }
.ptt.granted { background: var(--key-go); border-color: var(--key-edge); } .ptt.granted.nobody { background: var(--key-alone); border-color: var(--key-edge); }
.ptt.granted.emergency { background: var(--key-alarm); border-color: var(--key-edge); }
.ptt.queued { background: var(--key-wait); border-color: var(--key-edge); border-style: dashed; }
.ptt.denied { background: var(--key-no); border-color: var(--key-edge); border-style: double; border-width: 5px; }
.ptt.notready:not(.granted) { background: var(--key-dead); border-color: var(--wait); } .ptt.notready span { font-size: 1.2rem; }
.slim { grid-template-columns: auto minmax(0, 1fr) minmax(14rem, 22rem); padding: .25rem .8rem; }
.slim .ptt {
  min-height: 2.4rem; padding: .1rem .6rem; border-width: 2px; grid-auto-flow: column; gap: .6rem;
  align-items: baseline; justify-content: center;
}
.slim .ptt span { font-size: var(--type-large); } .slim .ptt small { max-width: 12rem; }
</style>
