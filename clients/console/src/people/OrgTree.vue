<script setup lang="ts">
import { computed, reactive, watch } from 'vue'
import { startDrag } from '../groups/move'
import MarkerSign from '../map/MarkerSign.vue'
import { keepLoading } from '../record/jobs'
import { useRecord } from '../record/store'
import Icon from '../ui/Icon.vue'
import LongList from '../ui/LongList.vue'
import ActivityMark from './ActivityMark.vue'
import type { Person } from './book'
import { onlineCount } from './count'
import PersonName from './PersonName.vue'
import { usePeople } from './store'
import { tradeOf } from './trades'
import type { Office } from './tree'
import { officesOf, rowsOf } from './tree'

/** The organisation with its online counts. A person or a whole office can be dragged into a group. */
const [people, record] = [usePeople(), useRecord()]
watch(() => record.loaded, keepLoading(people.load, () => record.loaded), { immediate: true })
const toggled = reactive(new Set<string>())
const offices = computed(() => [...officesOf(people.bySite.own), ...officesOf(people.bySite.others)])
/** An office that has nearly everybody, such as the county itself, is open at first. */
const isMain = (o: Office) => o.all.length > 0.8 * people.bySite.own.length && !record.homeOf(o.all[0].number)
const isOpen = (o: Office) => toggled.has(o.path) !== isMain(o)
const toggle = (o: Office) => toggled.delete(o.path) || toggled.add(o.path)
const rows = computed(() => rowsOf(offices.value, isOpen))
function count(key: string, all: Person[]) {
  const { online } = people
  return onlineCount(key, all.map((p) => p.number), (unit) => online.has(unit))
}
</script>

<template>
  <section class="tree" :aria-label="$t('people.tree')" data-testid="org-tree">
    <small class="dim total">{{ count('people.count', people.people) }}</small>
    <div class="scroll">
      <LongList v-slot="{ row: { office, person, depth } }" :rows="rows" :by="(r) => r.key" :height="30">
        <div
          v-if="office" class="line" :style="{ '--depth': depth }" role="button" tabindex="0"
          :aria-expanded="isOpen(office)"
          draggable="true" :data-testid="`office-${office.path}`" @click="toggle(office)"
          @keydown.enter="toggle(office)"
          @dragstart="startDrag($event, office.all.map((p) => p.number))"
        >
          <Icon :name="isOpen(office) ? 'unfolded' : 'folded'" class="dim" />
          <span class="grow ellipsis">{{ office.name || $t('people.no_org') }}</span>
          <small class="dim">{{ count('people.count_short', office.all) }}</small>
        </div>
        <PersonName v-else class="line" :style="{ '--depth': depth }" :unit="person.number">
          <MarkerSign
            :icon="tradeOf(person).icon" :colour="tradeOf(person).colour" :hollow="!people.online.has(person.number)"
          />
          <span class="grow ellipsis">{{ person.name }} <small class="dim">{{ person.duty }}</small></span>
          <ActivityMark :unit="person.number" />
          <small v-if="people.online.has(person.number)" class="good">{{ $t('people.online') }}</small>
        </PersonName>
      </LongList>
    </div>
  </section>
</template>

<style scoped>
.tree { flex: 1; display: flex; flex-direction: column; min-height: 0; }
.total { padding: var(--space-1) var(--space-3); }
.line { display: flex; align-items: center; gap: .3rem; text-align: left; cursor: pointer; }
.scroll .line { height: 1.9rem; padding: 0 var(--space-3) 0 calc(.5rem + .8rem * var(--depth)); outline-offset: -3px; }
.line:hover { background: var(--raised); } .line .sign { font-size: .66rem; }
</style>
