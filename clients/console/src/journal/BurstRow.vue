<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import SpeechMark from '../floor/SpeechMark.vue'
import PersonName from '../people/PersonName.vue'
import HomeSite from '../sites/HomeSite.vue'
import { useRecord } from '../record/store'
import WayLines from '../thin/WayLines.vue'
import { wayWords } from '../thin/words'
import Precedence from '../ui/Precedence.vue'
import { octets, span, stamp } from '../ui/time'
import type { Burst } from '../wire/types'
import { heard } from './heard'
import HeardMarks from './HeardMarks.vue'
import FileButton from '../duty/FileButton.vue'
import { outline, peaksOf } from './peaks'
import { play, replay } from './player'

/**
 * One burst in the journal. A `late` burst comes from another site as a recording, and can be played once it
 * has `arrived`. A `thin` one is only a sketch so far. `next` is called when the burst has played to its end.
 */
const props = defineProps<{ burst: Burst; compact?: boolean; next?: () => void }>()
const record = useRecord()
const { t, te } = useI18n()
const b = computed(() => props.burst)
const path = computed(() => outline(peaksOf(b.value.peaks)))
const active = computed(() => replay.id === b.value.id)
const where = computed(() => (b.value.groups?.length ? b.value.groups.map(record.nameOf).join(' + ') : ''))
/** The progress of a recording that is still on its way from another site. */
const coming = computed(() => (b.value.late && !b.value.arrived ? record.contents.get(b.value.file) : undefined))
const lateness = computed(() => {
  if (b.value.thin) return t(props.compact ? 'journal.thin_short' : 'journal.thin')
  if (b.value.arrived) return t(props.compact ? 'journal.late_short' : 'journal.late')
  return coming.value?.gone ? t('journal.late_gone') : t('journal.late_coming', { have: octets(coming.value?.have ?? 0), size: octets(b.value.size) })
})
const isAwaited = computed(() => record.carriages.get(b.value.id)?.some((c) => heard(c) === 'waiting'))
const endCause = computed(() => {
  const cause = b.value.call && b.value.end_cause === 'left' ? 'hung_up' : b.value.end_cause
  return te(`end.${cause}`) ? t(`end.${cause}`) : cause
})
/** A click on the waveform starts there. The server refuses positions that it can't seek to. */
function seek(e: MouseEvent) {
  const box = (e.currentTarget as Element).getBoundingClientRect()
  // Never exactly 0, which would stop a burst that is playing.
  void play(b.value, Math.max(0.001, (e.clientX - box.left) / box.width), props.next)
}
</script>

<template>
  <div
    class="burst" :class="{ active, emergency: b.emergency, compact, late: b.late }" :data-testid="`burst-${b.id}`" :data-talker="b.talker"
    :data-duration="b.duration_ms" :data-groups="b.groups?.join(',')" :data-late="b.late ? (b.arrived ? 'here' : 'coming') : undefined"
  >
    <button
      class="small" :data-testid="`burst-${b.id}-play`" :data-playing="active && replay.playing" :aria-label="$t('journal.play', { name: b.name })"
      :disabled="b.late && !b.arrived" @click="play(b, 0, next)"
    >
      <Icon :name="active && replay.playing ? 'stop' : 'play'" />
    </button>
    <time>{{ stamp(b.start) }}</time>
    <b class="ellipsis">
      <SpeechMark v-if="compact || !b.exercise" :of="b" /> <Icon v-if="b.emergency" name="siren" />
      <PersonName :unit="b.talker" :name="b.name || undefined" /> <HomeSite :number="b.talker" />
    </b>
    <span class="dim ellipsis">
      <span v-if="b.late" class="chip" :class="coming?.gone ? 'bad' : 'warn'" :title="b.arrived ? $t('journal.late_at', { at: stamp(b.arrived) }) : ''">
        {{ lateness }}
      </span> <span v-if="compact && b.not_live" class="chip warn" data-testid="not-live">{{ $t('journal.not_live') }}</span> {{ where || $t('journal.call') }}
    </span>
    <svg class="wave" viewBox="0 0 100 24" preserveAspectRatio="none" aria-hidden="true" @click="seek">
      <path :d="path" /><rect v-if="active" :x="0" y="0" :width="replay.part * 100" height="24" />
    </svg>
    <span class="num">{{ span(b.duration_ms && Math.max(b.duration_ms, 1000)) }}</span>
    <HeardMarks :burst="b.id" :compact="compact" />
    <span v-if="!compact" class="row tags">
      <Precedence v-if="!b.call" :value="b.precedence" />
      <span v-if="b.exercise" class="chip">{{ $t('exercise.mark', { name: b.exercise }) }}</span>
      <span v-if="b.end_cause !== 'released'" class="chip">{{ endCause }}</span>
      <span v-if="b.not_live" class="chip warn" data-testid="not-live">{{ $t('journal.not_live') }}</span>
      <span v-if="active && replay.failed" class="bad">{{ $t('journal.failed') }}</span>
      <FileButton v-if="!compact" quiet :thing="{ kind: 'burst', key: b.id }" :title="`${b.name} ${where}`" />
    </span>
    <WayLines v-if="isAwaited" class="warn ways" :of="b.id" :sent="b.start" :part="wayWords.file.small.voice" />
  </div>
</template>

<style scoped>
.burst {
  display: grid; grid-template-columns: auto 7.5rem 9rem minmax(6rem, 12rem) minmax(7rem, 1fr) 3.2rem 16.5rem minmax(11.5rem, auto); gap: .6rem;
  align-items: center; padding: .2rem .4rem; border-bottom: 1px solid var(--line);
}
.compact { grid-template-columns: auto auto minmax(0, 1fr) auto auto; grid-template-areas: "p n g h d" "p w w w t"; gap: .1rem .5rem; }
.ways { grid-column: 1 / -1; }
.compact button { grid-area: p; }
.compact b { grid-area: n; }
.compact :deep(.heard) { grid-area: h; }
.compact .wave { grid-area: w; height: 1.2rem; }
.compact .num { grid-area: d; } .compact time { grid-area: t; font-size: .85rem; color: var(--dim); } .compact > .dim { grid-area: g; font-size: .85rem; }
.wave { width: 100%; height: 1.7rem; cursor: pointer; background: var(--well); border-radius: .3rem; }
path { fill: var(--wave); }
.late path { fill: var(--wave-late); } .late { box-shadow: inset .25rem 0 0 var(--wait); background: var(--wait-bg); } .active path { fill: var(--accent); }
.emergency path { fill: var(--bad); } rect { fill: var(--shade); }
.active { background: var(--on); } .tags { gap: .3rem; justify-content: flex-end; }
</style>
