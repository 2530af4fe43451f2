<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useAlerts } from '../../alerts/store'
import { helpedBy, sendSupport, supportOf } from '../../alerts/support'
import { useAnnotations } from '../../annotations/store'
import { useCard } from '../../card/store'
import { aimWhenMade, muster } from '../../groups/muster'
import { standingOrders } from '../../groups/orders'
import { useMessages } from '../../messages/store'
import { usePeople } from '../../people/store'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import HomeSite from '../../sites/HomeSite.vue'
import { isElsewhere } from '../../sites/person'
import { attempt } from '../../ui/fault'
import Icon from '../../ui/Icon.vue'
import { now } from '../../ui/time'
import type { Num } from '../../wire/types'
import type { Place } from '../geo'
import { coordinates, way } from '../geo'
import { ageOf } from '../marker'
import PlaceWords from '../PlaceWords.vue'
import { useMap } from '../store'
import { ago, wayInWords } from '../words'
import { contains, shapeOf } from './area'
import { useTools } from './store'
import type { Team } from './teams'
import { isRescuer, nearestTeams } from './teams'

/** Lists the teams near a place, and puts the ticked ones into a group with the person who needs them. */
const props = defineProps<{ at: Place; needy?: Num }>()
const emit = defineEmits<{ done: [] }>()
const [map, people, record, card] = [useMap(), usePeople(), useRecord(), useCard()]
const { t } = useI18n()
const [LISTED, IN_SIGHT, TICKED] = [8, 3, 3]

const alert = computed(() => useAlerts().open.find((a) => a.unit === props.needy))
const MOVED_METRES = 100
const movedTo = computed(() => {
  const place = alert.value && map.placeOf(alert.value)
  return place && way(props.at, place).metres > MOVED_METRES ? place : undefined
})
const hadAlert = !!alert.value
const hasSupport = !!alert.value && !!supportOf(alert.value)
const joinText = `map.nearest.${hasSupport ? 'add' : props.needy ? 'join_with' : 'join'}`
const cannotHelp = new Set([props.needy, useSession().unit, ...useAlerts().open.map((a) => a.unit)])
// The list is made once, so that no row moves under the pointer.
const helpers = map.units.filter((p) => !cannotHelp.has(p.unit) && people.orgOnMap(p.unit) !== undefined)
const evacuees = new Set(standingOrders(record.watched, now.value).flatMap((r) => r.called.map((e) => e.unit)))
const teams = nearestTeams(helpers.map((p) => ({
  ...p, org: people.orgOnMap(p.unit)!, duty: people.byNumber.get(p.unit)?.duty, evacuee: evacuees.has(p.unit),
  ready: people.online.has(p.unit) && ageOf(now.value - p.time) !== 'past',
})), props.at, LISTED)

const helped = (team: Team) => helpedBy(team.people[0].unit)?.unit
function stateOf(team: Team): string {
  const [{ unit, time }] = team.people
  if (helped(team)) return t('map.nearest.helping', { name: record.nameOf(helped(team)) })
  if (team.evacuee) return t('map.nearest.evacuee')
  if (people.online.has(unit)) return ago(map.coarseNow - time)
  return t(isElsewhere(unit) ? 'map.nearest.elsewhere' : 'presence.offline')
}
const isFree = (team: Team) => team.ready && !team.evacuee && !helped(team)
const free = teams.filter(isFree)
const rescuers = free.filter((team) => isRescuer(team.people[0]))
const ticked = ref((rescuers.length ? rescuers : free).slice(0, hasSupport ? 0 : TICKED).map((team) => teams.indexOf(team)))
const tickedAtFirst = [...ticked.value]
const unfolded = ref(false)
const rows = computed(() => [...teams.entries()].filter(([i]) => unfolded.value || i < IN_SIGHT || tickedAtFirst.includes(i)))
onMounted(() => {
  const shown = teams.filter((_, i) => i < TICKED || ticked.value.includes(i))
  map.region = [props.at, ...shown.map((team) => team.people[0].at)]
})

/** Without an alert, nothing else shows the teams which place is meant. */
function tellPlace(group: Num): Num {
  const inZone = useAnnotations().list.some((a) => a.danger && contains(shapeOf('polygon', a.points), props.at))
  const text = t('map.nearest.place', { at: coordinates(props.at) + (inZone ? t('map.nearest.in_zone') : '') })
  useMessages().send({ to: [group], text, precedence: 'routine', attachments: [], lifetime: 0, sign: false }, true)
  return group
}

const join = () => attempt(async () => {
  const helpers = ticked.value.flatMap((i) => teams[i].people.map((p) => p.unit))
  const whom = props.needy ? record.nameOf(props.needy) : (await map.landmarkOf(props.at))?.text ?? ''
  const name = t('map.nearest.name', { whom })
  await aimWhenMade(alert.value
    ? sendSupport(alert.value, name, helpers)
    : muster(name, props.needy ? [props.needy, ...helpers] : helpers).then(tellPlace))
  emit('done')
})
</script>

<template>
  <small class="dim">
    <b>{{ record.nameOf(needy) }}</b> <PlaceWords :at="at" /> · {{ $t('map.nearest.straight') }}
  </small>
  <p v-if="hadAlert && !alert" class="warn">{{ $t('map.nearest.cleared') }}</p>
  <button v-if="movedTo" class="small warn" @click="useTools().findNearest(movedTo, needy)">
    {{ $t('map.nearest.moved', { way: wayInWords(at, movedTo) }) }}
  </button>
  <p v-if="!teams.length" class="warn">{{ $t('map.nearest.none') }}</p>
  <ul class="scroll">
    <li v-for="[i, team] in rows" :key="i" data-testid="nearest-team">
      <label class="inline">
        <input v-model="ticked" type="checkbox" :value="i" />
        <span>
          <b>{{ team.name }}</b> <span v-if="team.township" class="dim">{{ team.township }}</span>
          <HomeSite v-else :number="team.people[0].unit" />
        </span>
      </label>
      <span>{{ wayInWords(at, team.people[0].at) }}</span>
      <button class="link dim ellipsis" @click="card.open(team.people[0].unit)">
        {{
          team.people.length > 1
            ? $t('map.nearest.and', { name: team.people[0].name, n: team.people.length })
            : team.people[0].name
        }}
      </button>
      <span :class="isFree(team) ? 'dim' : 'warn'">{{ stateOf(team) }}</span>
    </li>
    <li v-if="rows.length < teams.length">
      <button class="link" data-testid="nearest-more" @click="unfolded = true">
        {{ $t('map.nearest.more', teams.length - rows.length) }}
      </button>
    </li>
  </ul>
  <button class="primary" :disabled="!ticked.length" data-testid="nearest-join" @click="join">
    <Icon name="mic" />
    {{ $t(ticked.length ? joinText : 'map.nearest.tick', { n: ticked.length, name: record.nameOf(needy) }) }}
  </button>
</template>

<style scoped>
ul { margin: 0; padding: 0; }
li {
  display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: .1rem var(--space-2); align-items: center;
  padding: var(--space-1) 0; border-top: 1px solid var(--line); font-size: var(--type-small);
}
li > span { max-width: 8em; text-align: right; } li button { min-height: 1.6rem; padding-left: 1.5rem; }
.primary, .small { flex: none; white-space: normal; }
</style>
