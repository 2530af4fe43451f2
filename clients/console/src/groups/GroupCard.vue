<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import MemberCount from '../people/MemberCount.vue'
import Precedence from '../ui/Precedence.vue'
import SpeechMark from '../floor/SpeechMark.vue'
import { useFloor } from '../floor/store'
import { useRecord } from '../record/store'
import GapMark from '../sites/GapMark.vue'
import HomeSite from '../sites/HomeSite.vue'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { useStatus } from '../status/store'
import { attempt } from '../ui/fault'
import { now, span } from '../ui/time'
import type { Group } from '../wire/types'
import { go } from '../ui/view'
import { useMessages } from '../messages/store'
import { useFolders } from './folders'
import UnheardMark from './UnheardMark.vue'
import GroupSeats from './GroupSeats.vue'
import GroupSound from './GroupSound.vue'

/**
 * While `patching` is set, a click ticks the card (`chosen`) for a patch or another action on several groups.
 */
const props = defineProps<{ group: Group; patching: boolean; chosen: boolean }>()
const emit = defineEmits<{ choose: [] }>()
const { t, te } = useI18n()
const floor = useFloor()
const record = useRecord()
const session = useSession()
const status = useStatus()
const link = useLink()
const messages = useMessages()
const folders = useFolders()
const seatsOpen = ref(false)

const talk = computed(() => String(props.group.number))
/** Whether this desk listens to the group, and has selected it for talking. */
const use = computed(() => floor.use(talk.value))
const state = computed(() => floor.states.get(talk.value))
const patch = computed(() => record.patchOf(props.group.number))
const monitored = computed(() => floor.monitored.has(talk.value))
const refused = computed(() => floor.refused.get(talk.value))
const mine = computed(() => !!state.value?.talker && state.value.talker === session.unit)
const busy = computed(() => !!state.value?.burst || !!state.value?.talker)
const seats = computed(() => state.value?.seats ?? [])
/** A change made here to another site's group, on which its home site hasn't yet decided. */
const pendingEdit = computed(() => { const o = record.overlays.get(props.group.number); return o?.state === 'pending' ? o : undefined })
const unread = computed(() => messages.unreadCount(props.group.number))
/** A group that isn't heard here gets a small card. */
const compact = computed(() => !use.value.listen && !monitored.value && !refused.value)
const favourite = computed(() => folders.isFavourite(props.group.number))
const noQuorum = computed(() => status.status?.degraded?.includes('no_quorum'))
/** `alarms` lists the units that have an emergency here. 0 is a caller without a unit. */
const hasUnitInEmergency = computed(() => state.value?.alarms?.some((unit) => unit))
const notJoinedText = computed(() => {
  if (!use.value.listen) return t('groups.not_listening')
  return link.up ? t('groups.joining') : t('groups.cut')
})

function toggleSelected() {
  if (props.patching) emit('choose')
  else floor.select(talk.value, !use.value.selected)
}
function selectOnly() { if (!props.patching) floor.select(talk.value, true, true) }
</script>

<template>
  <article
    class="card" :data-testid="`group-${group.number}`" :data-listening="use.listen" :data-selected="use.selected" :data-talking="busy" :data-joined="!!state"
    :class="{ busy, mine, emergency: state?.emergency, alarm: state?.alarms?.length, selected: use.selected, off: compact, chosen }"
  >
    <div class="top">
      <button
        class="head plain" :data-testid="`group-${group.number}-select`" :aria-pressed="patching ? chosen : use.selected"
        :title="patching ? $t('patch.pick') : $t('groups.select_hint')" @click="toggleSelected" @dblclick="selectOnly"
      >
        <span class="mark" :class="{ ticked: patching ? chosen : use.selected }" aria-hidden="true"></span>
        <b class="ellipsis">{{ group.name }}</b><HomeSite :number="group.number" />
        <span class="num">{{ group.number }}</span>
        <span v-if="pendingEdit" class="chip warn" :title="$t('edits.means')" :data-testid="`group-${group.number}-edit`">
          {{ $t('edits.local') }} · {{ $t(`edits.state.${pendingEdit.state}`) }}
        </span>
      </button>
      <button
        class="plain star" :class="{ yes: favourite }" :aria-pressed="favourite" :aria-label="$t('folders.favour', { name: group.name })"
        :data-testid="`group-${group.number}-favour`" @click="folders.favour(group.number)"
      >
        <Icon name="star" />
      </button>
    </div>
    <div v-if="!compact" class="talker" :data-testid="`talker-${group.number}`" :data-talker="state?.talker || undefined" :data-since="state?.since">
      <template v-if="busy">
        <SpeechMark v-if="state" :of="state" />
        <span class="who ellipsis">
          <Icon :name="state?.emergency ? 'siren' : 'speak'" /> {{ mine
            ? $t('groups.me')
            : state?.name || record.nameOf(state?.talker) }} <HomeSite :number="state?.talker" /> <small
            v-if="state?.net"
            class="dim"
          >{{ $t('calls.unverified') }}</small>
        </span>
        <span class="len">{{ span(now - (state?.since ?? now)) }}</span>
      </template>
      <span v-else-if="refused" class="bad">{{ te(`reason.${refused}`) ? t(`reason.${refused}`) : refused }}</span>
      <span v-else-if="state" class="dim">{{ $t('groups.idle') }}</span>
      <span v-else :class="use.listen && !link.up ? 'bad' : 'dim'">
        {{ notJoinedText }}
      </span>
    </div>
    <div v-if="!compact || patch || group.kind !== 'talk'" class="tags" :class="{ some: state?.queue?.length }">
      <span v-if="use.selected" class="chip on">{{ $t('groups.aimed') }}</span>
      <span v-if="group.kind !== 'talk'" class="chip">{{ $t(`kind.${group.kind}`) }}</span>
      <span v-if="patch" class="chip warn" :title="patch.groups.map(record.nameOf).join(' + ')">
        <Icon name="patch" /> {{ patch.name || $t('patch.name') }}
      </span>
      <Precedence :value="group.precedence" />
      <GapMark :group="group.number" />
      <span v-if="state?.alarms?.length" class="chip bad"><Icon name="siren" /> {{ state.alarms.map((n) => record.nameOf(n) || state?.name).join('、') }}</span>
      <span v-if="monitored" class="chip warn">{{ $t('groups.monitoring') }}</span>
      <span v-if="noQuorum" class="chip warn">{{ $t('groups.island') }}</span>
      <template v-if="state?.queue?.length">
        {{ $t('groups.queue') }} <span v-for="(q, i) in state.queue.slice(0, 3)" :key="i">{{ i + 1 }}.{{ q.name }} </span>
        <span v-if="state.queue.length > 3">…{{ state.queue.length }}</span>
      </template>
    </div>
    <UnheardMark :of="state" />
    <div class="row foot">
      <button
        class="small" :class="{ on: use.listen }" :data-testid="`group-${group.number}-listen`" :aria-pressed="use.listen"
        @click="floor.listen(talk, !use.listen)"
      >
        <Icon name="hear" /> {{ use.listen ? $t('groups.listening') : $t('groups.listen') }}
      </button>
      <button v-if="!compact" class="small" :aria-expanded="seatsOpen" :data-testid="`group-${group.number}-people`" @click="seatsOpen = !seatsOpen">
        <Icon name="people" /> <MemberCount :group="group.number">
          <span aria-hidden="true">{{ state ? seats.length : '–' }}</span>
          <span class="sr">{{ $t('folders.people', { n: state ? seats.length : '–' }) }}</span>
        </MemberCount>
        <span v-if="state?.deaf?.length" class="warn">&nbsp;<Icon name="warn" />{{ state.deaf.length }}</span>
      </button>
      <button v-if="unread" class="small" :aria-label="$t('folders.unread', { n: unread })" @click="messages.current = group.number; go('messages')">
        <Icon name="mail" /> {{ unread }}
      </button>
      <button
        v-if="session.has('monitor') && !use.listen" class="small" :class="{ on: monitored }" :aria-pressed="monitored" :title="$t('groups.monitor_hint')"
        :data-testid="`group-${group.number}-monitor`" @click="floor.monitor(talk, !monitored)"
      >
        {{ $t('groups.monitor') }}
      </button>
      <button
        v-if="session.has('force_clear') && state?.alarms?.length" class="small danger" :data-testid="`group-${group.number}-end-emergency`"
        @click="attempt(() => floor.endEmergency(talk))"
      >
        {{ $t(hasUnitInEmergency ? 'groups.end_emergency' : 'groups.end_signal') }}
      </button>
      <button
        v-if="session.has('force_clear') && busy && !mine" class="small danger" :data-testid="`group-${group.number}-clear`"
        @click="attempt(() => floor.forceClear(talk))"
      >
        {{ $t('groups.force_clear') }}
      </button>
    </div>
    <GroupSound v-if="use.listen" :talk="talk" />
    <GroupSeats v-if="seatsOpen" :group="group.number" />
  </article>
</template>

<style scoped>
.card {
  background: var(--panel); border: 2px solid var(--line); border-radius: .7rem; padding: .5rem .6rem; display: flex; flex-direction: column; gap: .3rem;
  min-width: 0;
}
.card.selected { border-color: var(--accent); box-shadow: inset .35rem 0 0 var(--accent); }
.card.busy { background: var(--talk-bg); border-color: var(--talk); } .card.emergency { background: var(--bad-bg); border-color: var(--bad); }
.card.alarm { border-color: var(--bad); } .card.off { background: var(--well); } .card.chosen { border-style: dashed; border-color: var(--wait); }
.card.off .tags { min-height: 0; } .top { display: flex; } .star { padding: .1rem .3rem; color: var(--dim); min-height: 2.1rem; }
.star.yes { color: var(--wait); } .star.yes :deep(path) { fill: currentColor; }
.head { flex: 1; min-width: 0; display: flex; gap: .5rem; align-items: baseline; text-align: left; padding: .1rem .3rem; min-height: 2.1rem; }
.head b { font-size: 1.3rem; flex: 1; min-width: 0; } .off .head b { font-size: 1.1rem; font-weight: 600; }
.mark {
  align-self: center; flex: none; width: 1.15rem; height: 1.15rem; border: 2px solid var(--edge); border-radius: .25rem; display: grid; place-items: center;
}
.mark.ticked { background: var(--accent); border-color: var(--accent); }
.mark.ticked::after {
  content: ""; width: .65rem; height: .3rem; margin-top: -.15rem; border: solid var(--accent-ink); border-width: 0 0 .18rem .18rem; transform: rotate(-45deg);
}
.tags { display: flex; gap: .3rem; flex-wrap: wrap; align-items: center; min-height: 1.7rem; padding-left: .3rem; font-size: .95rem; }
.tags.some { color: var(--wait); }
.talker { display: flex; gap: .5rem; align-items: baseline; font-size: 1.35rem; min-height: 2.1rem; padding-left: .3rem; } .who { flex: 1; font-weight: 700; }
.len { font-size: 1.35rem; font-weight: 700; } .talker .dim { font-size: 1.05rem; }
.foot { gap: .35rem; }
</style>
