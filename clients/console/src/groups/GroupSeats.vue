<script setup lang="ts">
import { computed, ref } from 'vue'
import { useFloor } from '../floor/store'
import AwayMembers from '../people/AwayMembers.vue'
import MoreRows from '../people/MoreRows.vue'
import ActivityMark from '../people/ActivityMark.vue'
import PersonName from '../people/PersonName.vue'
import { usePeople } from '../people/store'
import { matches } from '../record/find'
import type { Num, SeatInfo } from '../wire/types'
import { useSeats } from './seats'

/** Lists who is in a group, who can't hear, and which members are away. */
const props = defineProps<{ group: Num }>()
const floor = useFloor()
const state = computed(() => floor.states.get(String(props.group)))
const { seats, complete } = useSeats(() => state.value)
const shown = ref(300)
const people = usePeople()
const SEARCH_FROM = 6
const wanted = ref('')
const many = computed(() => Math.max(seats.value.length, people.membersOf.get(props.group)?.length ?? 0) >= SEARCH_FROM)
const found = computed(() => seats.value.filter((s) => matches(wanted.value, s.name, s.unit)))
/** In a talk group the server reports every browser as "console", also a phone's. */
const via = (s: SeatInfo) => (s.via === 'console' && s.unit && people.onMobile(s.unit) ? 'mobile' : s.via)
const cannotHear = (s: SeatInfo) => state.value?.deaf?.includes(s.name)
const deafWithoutSeat = computed(() => (state.value?.deaf ?? []).filter((n) => !seats.value.some((s) => s.name === n)))
</script>

<template>
  <input
    v-if="many || wanted" v-model="wanted" type="search" :placeholder="$t('people.find_member')"
    :aria-label="$t('people.find_member')" data-testid="member-find"
  />
  <ul class="seats">
    <li v-for="(s, i) in found.slice(0, shown)" :key="i">
      <span :class="cannotHear(s) ? 'bad' : 'good'">{{ cannotHear(s) ? '×' : '●' }}</span>
      <PersonName :unit="s.unit" :name="s.name" :group="group" /> <ActivityMark :unit="s.unit" /> <span class="dim">
        {{ $t(`people.via.${via(s)}`) }}{{ s.talk
          ? ''
          : ' · ' + $t('groups.listen_only') }}<template v-if="s.via === 'outside'"> · {{ $t('calls.unverified') }}</template>
      </span>
    </li>
    <MoreRows v-model="shown" :of="found.length" />
    <li v-for="d in deafWithoutSeat" :key="d" class="bad">✖ {{ d }} · {{ $t('groups.cannot_hear') }}</li>
    <AwayMembers v-if="complete" :group="group" :present="seats.map((s) => s.unit)" :wanted="wanted" />
  </ul>
</template>

<style scoped>
input { min-height: 1.7rem; padding: 0 var(--space-2); }
.seats {
  margin: 0; padding: .4rem .3rem 0; list-style: none; border-top: 1px solid var(--line); max-height: 9rem;
  overflow: auto;
}
</style>
