<script setup lang="ts">
import { computed } from 'vue'
import FileButton from '../duty/FileButton.vue'
import PersonName from '../people/PersonName.vue'
import ActionButton from '../queue/ActionButton.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import Icon from '../ui/Icon.vue'
import { now, span } from '../ui/time'
import type { CallInfo } from '../wire/types'
import { actionsOf, placedByHandler, timedFrom } from './actions'
import { lacksParty, whyAlone } from './alone'
import { emergencyName, emergencyNumber } from './emergency'
import { useCalls } from './store'
import TalkButton from './TalkButton.vue'
import VideoNotes from './VideoNotes.vue'

const props = defineProps<{ call: CallInfo }>()
const [calls, record, session] = [useCalls(), useRecord(), useSession()]
const actions = computed(() => actionsOf(props.call))

/** This user is a party to the call. */
const mine = computed(() => calls.mine(props.call))
/** The call waits for an answer, here or at another desk. */
const waits = computed(() => calls.waiting.some((c) => c.id === props.call.id))
const ringsHere = computed(() => calls.ringing.some((c) => c.id === props.call.id))
const outgoing = computed(() => !!session.unit && props.call.from === session.unit)
/** An emergency call that waits for a free trunk. Meanwhile a dispatcher may answer it. */
const waitsForTrunk = computed(() => calls.waitsOutside(props.call))
const who = computed(() => calls.partyOf(props.call))
const otherUnit = computed(() =>
  [props.call.owner, props.call.from, props.call.to].find((n) => n && who.value.startsWith(record.nameOf(n))))
/** The emergency number that was dialled, if any. */
const emergency = computed(() => emergencyNumber(props.call.digits ?? '', session.site?.emergency))
/** A call with `floor` is half-duplex, and uses the talk button instead. */
const openMic = computed(() => props.call.state === 'answered' && !props.call.floor && mine.value)
</script>

<template>
  <article class="call" :class="[call.state, { here: ringsHere, waits, emergency }]" :data-testid="`call-${call.id}`" :data-state="call.state">
    <div class="row head">
      <b class="ellipsis grow" :title="who">
        <Icon v-if="waits" name="phone" /> <PersonName :unit="otherUnit" :name="who" />
      </b>
      <span class="len"><small v-if="ringsHere && !outgoing">{{ $t('calls.incoming') }}</small> {{ span(now - timedFrom(call)) }}</span>
    </div>
    <div class="row sub">
      <span
        v-if="!ringsHere || outgoing || waitsForTrunk" class="chip"
        :class="{ warn: call.state === 'queued' || call.state === 'ringing', good: call.state === 'answered' }"
      >
        {{ waitsForTrunk ? $t('calls.trunk_queue') : $t(`calls.state.${call.state}`) }}
      </span>
      <b v-if="emergency" class="chip bad at-risk" data-testid="call-emergency">{{ $t(emergencyName(emergency)) }} {{ emergency }}</b>
      <span v-else-if="call.digits && !who.includes(call.digits)" class="num">{{ call.digits }}</span>
      <span v-if="call.trunk" class="dim">{{ call.trunk }}</span>
      <span v-if="call.outside" class="chip warn">{{ $t('calls.unverified') }}</span>
      <span v-if="call.exercise" class="chip">{{ $t('exercise.mark', { name: '' }) }}</span>
      <span v-if="call.position && !ringsHere" class="dim">{{ record.nameOf(call.position) }}</span>
      <span v-if="call.group" class="dim">→ {{ record.nameOf(call.group) }}</span>
      <span v-if="call.by && !waits && (!placedByHandler(call) || call.group)" class="dim">
        {{ record.personOf(call.by) }}
      </span>
    </div>
    <p v-if="mine && lacksParty(call)" class="bad live" role="alert">{{ $t(whyAlone(call)) }}</p>
    <p v-else-if="openMic" class="warn live">
      <Icon name="mic" /> {{ calls.micText(call) }}
    </p>
    <p v-if="call.keying === 'star' || call.keying === 'yielding'" class="live sub" data-testid="call-keying">
      {{ $t(`calls.keying.${call.keying}`) }}
    </p>
    <VideoNotes v-if="call.video" :call="call" />
    <div class="row acts">
      <ActionButton v-if="actions.take" :key="actions.take.label" :action="actions.take" class="primary" />
      <TalkButton v-if="mine && call.state === 'answered' && call.floor && call.talk" :talk="call.talk" />
      <ActionButton v-for="a in actions.others" :key="a.label" :action="a" />
      <ActionButton v-if="actions.hang" :action="actions.hang" />
      <FileButton v-if="mine && !waits" :thing="{ kind: 'call', key: call.id }" :title="who" />
    </div>
  </article>
</template>

<style scoped>
.call {
  display: grid; gap: var(--space-1) var(--space-2); padding: .3rem var(--space-2);
  border-left: .3rem solid var(--line);
  border-radius: var(--round); background: var(--panel);
}
.here { border-color: var(--wait); background: var(--wait-bg); }
.answered { border-color: var(--talk); background: var(--talk-bg); }
.here.emergency { border-color: var(--life); }
.head { flex-wrap: nowrap; min-width: 0; }
.len { font-weight: 600; }
.sub { font-size: var(--type-small); }
.live { margin: 0; }
.waits { display: flex; flex-wrap: wrap; align-items: center; } .waits .head { flex: 1 1 13rem; }
.waits .sub { gap: .3rem; } .waits .acts { margin-left: auto; }
.acts { gap: var(--space-1); } .acts button { min-height: 1.9rem; padding: 0 .6rem; }
</style>
