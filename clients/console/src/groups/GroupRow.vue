<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import MemberCount from '../people/MemberCount.vue'
import SpeechMark from '../floor/SpeechMark.vue'
import { useFloor } from '../floor/store'
import { useRecord } from '../record/store'
import GapMark from '../sites/GapMark.vue'
import HomeSite from '../sites/HomeSite.vue'
import { isElsewhere } from '../sites/person'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { useStatus } from '../status/store'
import { attempt, reasonText } from '../ui/fault'
import { now, span } from '../ui/time'
import type { Group } from '../wire/types'
import { useCard } from '../card/store'
import { useVideo } from '../video/store'
import { useWalls } from '../video/walls'
import { useDropOn } from './move'
import { useMessages } from '../messages/store'
import GroupDetails from './GroupDetails.vue'

/**
 * While `patching` is set, a click ticks the row (`chosen`) for a patch or another action on several groups.
 */
const props = defineProps<{ group: Group; patching: boolean; chosen: boolean }>()
const emit = defineEmits<{ choose: [] }>()
const { t } = useI18n()
const floor = useFloor()
const record = useRecord()
const session = useSession()
const status = useStatus()
const link = useLink()
const messages = useMessages()
const card = useCard()
const video = useVideo()
const unfolded = ref(false)
const { over, handlers: takeDrops } = useDropOn(() => props.group)

const talk = computed(() => String(props.group.number))
/** Whether this desk listens to the group, and has selected it for talking. */
const use = computed(() => floor.use(talk.value))
const state = computed(() => floor.states.get(talk.value))
const patch = computed(() => record.patchOf(props.group.number))
const monitored = computed(() => floor.monitored.has(talk.value))
const refused = computed(() => floor.refused.get(talk.value))
const mine = computed(() => !!state.value?.talker && state.value.talker === session.unit)
const busy = computed(() => !!state.value?.burst || !!state.value?.talker)
const seats = computed(() => (state.value?.seats.length ?? 0) + (state.value?.more_seats ?? 0))
/** A change made here to another site's group, on which its home site hasn't yet decided. */
const pendingEdit = computed(() => {
  const overlay = record.overlays.get(props.group.number)
  return overlay?.state === 'pending' ? overlay : undefined
})
const unread = computed(() => messages.unreadCount(props.group.number))
/** Somebody in the field shows this group a live picture. */
const live = computed(() => [...video.sources.values()]
  .filter((s) => s.online && s.kind !== 'fixed' && s.groups?.includes(props.group.number)))
const unheard = computed(() => !use.value.listen && !monitored.value && !refused.value)
/** Another site's alert gets a new ID with each press, so any of those may still be the group's. */
const alertOver = computed(() => !!props.group.alert && record.loaded && ![...record.alerts.values()]
  .some((a) => a.state !== 'cleared' && (a.id === props.group.alert || isElsewhere(a.unit))))
const noQuorum = computed(() => status.status?.degraded?.includes('no_quorum'))
/** `alarms` lists the units that have an emergency here. 0 is a caller without a unit. */
const hasUnitInEmergency = computed(() => state.value?.alarms?.some((unit) => unit))
const alarmed = computed(() => state.value?.alarms?.map((n) => record.nameOf(n) || state.value?.name).join('、'))
const notJoinedText = computed(() => {
  if (!use.value.listen) return t('groups.not_listening')
  return link.up ? t('groups.joining') : t('groups.cut')
})

function toggleSelected() {
  if (props.patching) emit('choose')
  else floor.select(talk.value, !use.value.selected)
}
/** One person's picture is on their card. Several go to the wall. */
function watchLive(): void {
  if (live.value.length === 1 && live.value[0].unit) card.open(live.value[0].unit, 'pictures')
  else for (const s of live.value) useWalls().open(s.id)
}
function selectOnly() { if (!props.patching) floor.select(talk.value, true, true) }
</script>

<template>
  <article
    class="group" :data-testid="`group-${group.number}`" :data-listening="use.listen" :data-selected="use.selected"
    :data-talking="busy" :data-joined="!!state"
    :class="{ busy, unfolded, selected: use.selected, unheard, over }"
    v-on="takeDrops"
  >
    <div class="line">
      <button
        class="plain head" :data-testid="`group-${group.number}-select`"
        :aria-pressed="patching ? chosen : use.selected"
        :title="`${group.name} ${group.number}：${patching ? $t('patch.pick') : $t('groups.select_hint')}`"
        @click="toggleSelected" @dblclick="selectOnly"
      >
        <span v-if="patching" class="tick" :class="{ ticked: chosen }" aria-hidden="true"></span>
        <Icon v-else-if="use.selected" name="mic" />
        <b class="ellipsis">{{ group.name }}</b>
        <small class="dim ellipsis about">
          <HomeSite :number="group.number" /> {{ alertOver ? $t('temporary.alert_over') : '' }}
          <MemberCount :group="group.number" short>{{ state ? seats : '' }}</MemberCount>
        </small>
        <small v-if="unheard" class="dim">{{ $t('groups.not_listening') }}</small>
        <Icon v-else-if="use.listen && !use.volume" name="muted" class="warn" />
        <Icon v-if="patch" name="patch" class="warn" />
        <span v-if="state?.alarms?.length" class="warn" :title="alarmed">
          <Icon name="siren" /><span class="sr">{{ $t('emergency.name') }} {{ alarmed }}</span>
        </span>
        <small v-if="state?.deaf?.length" class="warn"><Icon name="warn" />{{ state.deaf.length }}</small>
        <small v-if="unread" class="unread" :title="$t('folders.unread', { n: unread })">{{ unread }}</small>
      </button>
      <button
        class="plain small dim further" :title="$t('folders.people', { n: state ? seats : '' })" :aria-expanded="unfolded"
        :data-testid="`group-${group.number}-people`" @click="unfolded = !unfolded"
      >
        <Icon name="people" />
      </button>
      <button
        class="plain small dim further" :title="$t('card.history')" :data-testid="`group-${group.number}-history`"
        @click="card.open(group.number)"
      >
        <Icon name="mail" />
      </button>
      <button
        class="small listen" :class="use.listen ? 'primary' : 'plain dim'"
        :title="use.listen ? $t('groups.listening') : $t('groups.listen')"
        :data-testid="`group-${group.number}-listen`" :aria-pressed="use.listen"
        @click="floor.listen(talk, !use.listen)"
      >
        <Icon :name="use.listen && !use.volume ? 'muted' : 'hear'" />
      </button>
    </div>
    <div
      v-if="!unheard" v-show="busy || refused || !state" class="row more" :data-testid="`talker-${group.number}`"
      :data-talker="state?.talker || undefined" :data-since="state?.since"
    >
      <template v-if="busy">
        <SpeechMark v-if="state" :of="state" />
        <button class="link grow ellipsis who" @click="state?.talker && card.open(state.talker)">
          <Icon :name="state?.emergency ? 'siren' : 'speak'" />
          {{ mine ? $t('groups.me') : state?.name || record.nameOf(state?.talker) }}
          <HomeSite :number="state?.talker" />
          <small v-if="state?.net" class="dim">{{ $t('calls.unverified') }}</small>
        </button>
        <b>{{ span(now - (state?.since ?? now)) }}</b>
        <button
          v-if="session.has('force_clear') && !mine" class="small danger further" :data-testid="`group-${group.number}-clear`"
          @click="attempt(() => floor.forceClear(talk))"
        >
          {{ $t('groups.force_clear') }}
        </button>
      </template>
      <span v-else-if="refused" class="warn">{{ reasonText(refused) }}</span>
      <span v-else-if="!state" :class="use.listen && !link.up ? 'warn' : 'dim'">{{ notJoinedText }}</span>
    </div>
    <div class="row more">
      <span v-if="pendingEdit" class="chip warn" :title="$t('edits.means')" :data-testid="`group-${group.number}-edit`">
        {{ $t('edits.local') }} · {{ $t(`edits.state.${pendingEdit.state}`) }}
      </span>
      <GapMark v-if="!unheard" :group="group.number" />
      <span v-if="unfolded && alarmed" class="grow">{{ alarmed }}</span>
      <button
        v-if="unfolded && session.has('force_clear') && state?.alarms?.length" class="small"
        :data-testid="`group-${group.number}-end-emergency`"
        @click="attempt(() => floor.endEmergency(talk))"
      >
        {{ $t(hasUnitInEmergency ? 'groups.end_emergency' : 'groups.end_signal') }}
      </button>
      <span v-if="monitored" class="chip warn">{{ $t('groups.monitoring') }}</span>
      <span v-if="noQuorum && !unheard" class="chip warn">{{ $t('groups.island') }}</span>
      <span v-if="state?.queue?.length" class="warn ellipsis">
        {{ $t('groups.queue') }}{{ state.queue.map((q) => q.name).join('、') }}
      </span>
      <button
        v-if="live.length" class="small on ellipsis" :data-testid="`group-${group.number}-live`" @click="watchLive"
      >
        <Icon name="camera" /> {{ $t('groups.live', { names: live.map((s) => s.name).join('、') }) }}
      </button>
    </div>
    <GroupDetails v-if="unfolded" :group="group" />
  </article>
</template>

<style scoped>
.group { position: relative; border-left: 3px solid transparent; }
.group:hover { background: var(--raised); } .group.selected { border-color: var(--accent); background: var(--on); }
.group.busy { border-color: var(--talk); background: var(--talk-bg); }
/* Only the row under the pointer or the focus shows its actions. */
.group:not(.unfolded):not(:hover):not(:focus-within) .further { display: none; }
@media not all and (pointer: coarse) {
  .group:not(.unfolded):not(:hover):not(:focus-within) .listen { opacity: 0; }
}
.over { outline: 2px dashed var(--accent); outline-offset: -2px; }
.line { display: flex; align-items: center; padding-right: var(--space-2); }
.line .small { min-height: 1.65rem; padding: 0 var(--space-1); }
.head:hover:not(:disabled) { border-color: transparent; }
.head { flex: 1; min-width: 0; display: flex; gap: .3rem; align-items: center; padding: 0 0 0 var(--space-2); }
.about { flex: 1 1 0; text-align: left; } .unread { color: var(--accent); font-weight: 700; }
.unheard .head b { font-weight: 400; }
.more { gap: var(--space-1); padding: 0 var(--space-2) var(--space-1); font-size: var(--type-small); }
.more:empty { display: none; } .more :deep(.chip) { white-space: normal; }
.more .who { min-height: 1.8rem; font-size: 1rem; font-weight: 700; }
</style>
