<script setup lang="ts">
import { computed, watch } from 'vue'
import PlaceLink from '../map/PlaceLink.vue'
import PlaceWords from '../map/PlaceWords.vue'
import { useMap } from '../map/store'
import { usePeople } from '../people/store'
import DeclarePlay from '../plans/DeclarePlay.vue'
import DeclareReal from '../plans/DeclareReal.vue'
import EndExercise from '../plans/EndExercise.vue'
import { useSession } from '../session/store'
import { isElsewhere } from '../sites/person'
import { useSites } from '../sites/store'
import WayLines from '../thin/WayLines.vue'
import { stamp } from '../ui/time'
import type { Alert } from '../wire/types'
import { mayCall } from './actions'
import { fromPhone } from './presses'
import { hasSender, type Reach } from './reach'
import SupportLine from './SupportLine.vue'
import { alertWords } from './words'

/** What an alert's open row adds to its history: where the sender is, how to reach them, and who helps. */
const { alert: a, reach } = defineProps<{ alert: Alert; reach: Reach }>()
const [map, people, session, sites] = [useMap(), usePeople(), useSession(), useSites()]
/** With `fix`, this is only the unit's last known location. */
const place = computed(() => map.placeOf(a))
const needsNumber = computed(() => hasSender(a) && (reach.cutOff || reach.textOnly || !people.rings(a.unit)))
// Without the right to read the address book this fails, and no number is offered.
watch(() => needsNumber.value && fromPhone(a) && a.unit, (unit) => {
  if (unit) void people.loadOne(unit).catch(() => undefined)
}, { immediate: true })
const advice = computed(() => {
  if (reach.textOnly) return 'alerts.text_only'
  if (!needsNumber.value || reach.mobile || mayCall(a, reach)) return undefined
  if (reach.cutOff) return 'alerts.no_number'
  return isElsewhere(a.unit) ? 'people.elsewhere' : undefined
})
const mayLeaveByThinLink = computed(() => !isElsewhere(a.unit) && sites.list.some((s) => s.links.some((l) => l.thin)))
</script>

<template>
  <div v-if="place">
    <PlaceLink :at="place" :marker="`a${a.id}`" :data-testid="`alert-${a.id}-place`" />
    {{ place.fix ? $t('alerts.last_place', { at: stamp(place.fix.at) }) : '' }}
    <b v-if="place.left">{{ $t('alerts.moved') }} <PlaceWords :at="place.left" /></b>
  </div>
  <div v-else-if="a.carries !== 'unread'" class="dim">{{ $t('alerts.no_place') }}</div>
  <b v-if="needsNumber && reach.mobile" :data-testid="`alert-${a.id}-number`">
    {{ $t('alerts.number', { number: reach.mobile }) }}
  </b>
  <div v-if="reach.unlinked" class="warn" :data-testid="`alert-${a.id}-unlinked`">{{ alertWords.unlinked }}</div>
  <div v-if="advice" class="warn">{{ $t(advice) }}</div>
  <WayLines v-if="a.state === 'raised' && mayLeaveByThinLink" :of="a.id" />
  <SupportLine :alert="a" />
  <div v-if="a.exercise"><DeclareReal :alert="a" /></div>
  <div v-else-if="session.site?.exercise && session.has('talk_anywhere')" data-testid="answer-marked">
    <b>{{ $t('exercise.answer_marked') }}</b> <EndExercise class="small primary" />
  </div>
  <DeclarePlay v-if="!a.exercise" :alert="a" />
</template>
