<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCalls } from '../calls/store'
import PersonName from '../people/PersonName.vue'
import { useStatus } from '../status/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { span } from '../ui/time'
import type { Act, Conference } from '../wire/types'
import { personOf, type Person } from './rules'
import { useConference } from './store'

const props = defineProps<{ conference: Conference; person: Person }>()
const [store, calls, status] = [useConference(), useCalls(), useStatus()]
const { t } = useI18n()
const act = (act: Act, on = false) =>
  attempt(() => store.act(props.conference, { act, on, who: props.person.who }))
async function remove() {
  if (await ask(t('conference.remove_sure', { name: props.person.name }), t('conference.remove'), true)) {
    await act('remove', true)
  }
}
/** Makes this person the chair. */
async function lead() {
  if (await ask(t('conference.lead_sure', { name: props.person.name }), t('conference.lead'))) {
    await attempt(() => store.act(props.conference, { act: 'lead', units: [props.person.unit!] }))
  }
}
const callAgain = () => attempt(() => store.act(props.conference, { act: 'call', units: [props.person.unit!] }))
const letSpeak = () => act('mute', false)
/** Only a console shows an invitation. Anybody else may know nothing of it, unless their telephone rings. */
const whyAbsent = computed(() => {
  const { removed, stays, unit, who, mobiles = [] } = props.person
  if (removed.on) return 'removed'
  if (stays.length) return 'left'
  const callsIn = calls.list.filter((c) => c.group === props.conference.group)
  if (callsIn.some((c) => [who, ...mobiles].includes(personOf(c.to ?? 0, c.digits ?? '')))) return 'ringing'
  const hasPage = unit && status.online(unit) && ['console', 'mobile'].includes(status.presence.get(unit)?.via ?? '')
  return hasPage ? 'absent' : 'unreached'
})
</script>

<template>
  <li
    class="person" :class="{ away: !person.there, speaks: person.speaks }" :data-testid="`person-${person.who}`" :data-there="person.there"
    :data-speaks="person.speaks" :data-hand="person.hand.on" :data-silent="person.silent"
  >
    <span class="mark" :title="person.speaks ? $t('conference.speaks') : ''">
      <Icon v-if="person.speaks" name="speak" />
      <Icon v-else-if="person.via === 'phone' || person.via === 'outside'" name="phone" /><Icon v-else name="person" />
    </span>
    <span class="name">
      <b class="ellipsis"><PersonName :unit="person.unit" :name="person.name" /></b>
      <small v-if="person.chair" class="chip on">{{ $t('conference.chair') }}</small>
      <small v-if="person.there && person.hand.on" class="chip warn" :title="$t('conference.hand')">
        <Icon name="hand" /><span class="word"> {{ $t('conference.hand') }}</span>
      </small>
      <small v-if="person.via === 'outside'" class="chip warn">{{ $t('calls.unverified') }}</small>
      <small v-if="!person.there" :class="whyAbsent === 'unreached' ? 'bad' : 'dim'">
        {{ $t(`conference.${whyAbsent}`) }}
      </small>
      <small v-else-if="conference.away?.includes(person.site ?? 0)" class="bad">{{ $t('conference.unheard') }}</small>
      <small v-else-if="person.silent" class="dim">{{ $t('conference.muted') }}</small>
      <small v-else-if="person.speaks" class="good">{{ $t('conference.speaks') }}</small>
      <small v-else-if="person.talked" class="dim">{{ $t('conference.talked', { t: span(person.talked * 1000) }) }}</small>
    </span>
    <span v-if="store.leads" class="deeds">
      <template v-if="person.there && !person.chair">
        <button v-if="person.silent || person.hand.on" class="small" :class="{ primary: person.hand.on }" data-testid="person-word" @click="letSpeak">
          {{ $t('conference.word') }}
        </button>
        <button v-else class="small" data-testid="person-mute" @click="act('mute', true)">{{ $t('conference.mute') }}</button>
        <button v-if="person.unit && person.via === 'console'" class="small more" @click="lead">{{ $t('conference.lead') }}</button>
        <button class="small more" data-testid="person-remove" @click="remove">{{ $t('conference.remove') }}</button>
      </template>
      <button v-else-if="!person.there && person.unit" class="small" @click="callAgain">{{ $t('conference.again') }}</button>
    </span>
  </li>
</template>

<style scoped>
.person { display: flex; align-items: center; gap: .5rem; padding: .25rem .4rem; border-bottom: 1px solid var(--line); min-height: 2.5rem; }
.person.away { color: var(--dim); } .person.speaks { background: var(--talk-bg); }
.mark { width: 1.3rem; color: var(--dim); } .speaks .mark { color: var(--talk); }
.name { flex: 1; min-width: 0; display: flex; flex-wrap: wrap; gap: 0 .4rem; align-items: center; } .name b { max-width: 100%; }
.deeds { display: flex; gap: .25rem; flex: none; } .person:hover .word, .person:focus-within .word { display: none; }
.more { display: none; } .person:hover .more, .person:focus-within .more { display: inline-block; }
@media (hover: none) { .more { display: inline-block; } }
</style>
