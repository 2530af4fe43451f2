<script setup lang="ts">
import { computed, onMounted, watch } from 'vue'
import { useCalls } from '../calls/store'
import { aimAt } from '../groups/muster'
import { mayAssign, move } from '../groups/move'
import { distance } from '../map/geo'
import { ageOf } from '../map/marker'
import PlaceWords from '../map/PlaceWords.vue'
import { useMap } from '../map/store'
import { watchLocations } from '../map/watch'
import { ago } from '../map/words'
import type { Person } from '../people/book'
import StateOf from '../people/StateOf.vue'
import { usePeople } from '../people/store'
import { inBook } from '../record/find'
import { useRecord } from '../record/store'
import FileLink from '../security/FileLink.vue'
import { useSession } from '../session/store'
import { isElsewhere } from '../sites/person'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { now } from '../ui/time'
import { all } from '../wire/http'
import type { Member } from '../wire/types'
import PersonDevices from './PersonDevices.vue'

/** What is known of a person: numbers, devices, last place and groups. Users see only what their rights allow. */
const props = defineProps<{ person: Person }>()
const [people, record, map, session, calls] = [usePeople(), useRecord(), useMap(), useSession(), useCalls()]
const unit = props.person.number
const fix = computed(() => record.fixes.get(unit))
watchLocations()

async function loadGroups(): Promise<void> {
  for (const m of await all<Member>(`/units/${unit}/groups`)) record.members.set(`${m.group}/${m.unit}`, m)
}
onMounted(() => Promise.allSettled([loadGroups(), people.load()]))
// A new connection forgets those who went offline before it.
watch(() => !people.presence(unit), (unknown) => {
  if (unknown) people.loadAway().catch(() => undefined)
}, { immediate: true })
const groups = computed(() => record.groupList.filter((g) => record.members.has(`${g.number}/${unit}`)))
const movable = !isElsewhere(unit) && !inBook(unit)
const joinable = computed(() => record.groupList.filter((g) => movable && mayAssign(g) && !groups.value.includes(g)))
function join(e: Event): void {
  const select = e.target as HTMLSelectElement
  void move({ units: [unit], to: Number(select.value) })
  select.value = ''
  select.blur()
}
const dial = (digits: string) => attempt(() => calls.place({ digits, real: calls.hasRealAlert(unit) }))
</script>

<template>
  <dl>
    <dt>{{ $t('people.state') }}</dt>
    <dd v-if="inBook(unit)">{{ $t('people.in_book') }}</dd>
    <dd v-else><StateOf :unit="unit" /><span class="dim">· {{ $t('card.number', { n: unit }) }}</span></dd>
    <dt>{{ $t('card.mobile') }}</dt>
    <dd>
      <button
        v-for="m in person.mobiles" :key="m" class="link go" :disabled="!session.has('dial_out')" @click="dial(m)"
      >
        <Icon name="phone" /> {{ m }}
      </button>
      <template v-if="!person.mobiles.length">–</template>
      <FileLink
        v-if="session.has('export') && session.has('talk_anywhere')" class="dim" :path="`/people/${unit}/data`"
        :name="`${unit}.json`" :title="$t('action.unit_export')"
      >
        {{ $t('right.export') }}
      </FileLink>
    </dd>
    <PersonDevices :unit="unit" />
    <dt>{{ $t('plot.title') }}</dt>
    <dd v-if="fix">
      <button class="link go" data-testid="card-place" @click="map.show([fix], `u${unit}`)">
        <Icon name="place" /> <PlaceWords :at="fix" />
      </button>
      <span :class="ageOf(now - fix.at) === 'fresh' ? 'dim' : 'warn'">
        {{ ago(now - fix.at) }} {{ fix.accuracy_m ? `± ${distance(fix.accuracy_m)}` : '' }}
      </span>
    </dd>
    <dd v-else class="dim">{{ $t('alerts.no_place') }}</dd>
    <dt>{{ $t('groups.title') }}</dt>
    <dd data-testid="card-groups">
      <span v-for="g in groups" :key="g.number" class="chip">
        <button class="link" :title="$t('card.talk_in')" @click="aimAt(g.number)">{{ g.name }}</button>
        <button
          v-if="movable && mayAssign(g)" class="link dim" :title="$t('card.leave', { name: g.name })"
          @click="move({ units: [unit], from: g.number })"
        >
          <Icon name="close" />
        </button>
      </span>
      <select v-if="joinable.length" :aria-label="$t('card.join')" data-testid="card-join" @change="join">
        <option value="" disabled selected>{{ $t('card.join') }}</option>
        <option v-for="g in joinable" :key="g.number" :value="g.number">{{ g.name }}</option>
      </select>
      <template v-else-if="!groups.length">–</template>
    </dd>
  </dl>
</template>

<style scoped>
dl {
  display: grid; grid-template-columns: auto minmax(0, 1fr); gap: var(--space-2) var(--space-3); align-items: baseline;
  margin: var(--space-1) 0 0; font-size: var(--type-small);
}
dl :deep(dt) { color: var(--dim); }
dl :deep(dd) { display: flex; flex-wrap: wrap; align-items: baseline; gap: var(--space-1) var(--space-2); margin: 0; }
.go { color: var(--accent); white-space: normal; }
select {
  width: 7rem; min-height: 1.6rem; padding: 0; border: 0; background-color: var(--panel); color: var(--accent);
}
</style>
