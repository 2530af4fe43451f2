<script setup lang="ts">
import { computed, onMounted, ref, shallowRef, watch } from 'vue'
import { useMenu } from '../frame/menu'
import { useLookup } from '../lookup/lookup'
import LookupProgress from '../lookup/LookupProgress.vue'
import { foundResult, offerLookup } from '../lookup/results'
import type { Name } from '../map/drawing'
import { useMap } from '../map/store'
import { usePeople } from '../people/store'
import { useRecord } from '../record/store'
import { useSites } from '../sites/store'
import { offerFocus } from '../ui/focus'
import Icon from '../ui/Icon.vue'
import type { Result } from './results'
import { findActions, findDutyRooms, findGroups, findPeople, findPlaces, placeResult } from './results'

/** The one search: people, groups, duty rooms, places and actions. */
const emit = defineEmits<{ close: [] }>()
const [menu, record] = [useMenu(), useRecord()]
const { atlas } = useMap()
const text = ref('')
const current = ref(0)
const [field, list] = [ref<HTMLElement>(), ref<HTMLElement>()]
const landmarks = shallowRef<Name[]>([])
const below = useLookup()
const { asked, progress, failed } = below
onMounted(() => { offerFocus(field.value); void usePeople().load().catch(() => undefined); void useSites().load() })
onMounted(record.needNames)
watch(text, async (typed) => {
  current.value = 0
  below.forget()
  landmarks.value = atlas.drawings.size ? await atlas.work<Name[]>({ do: 'search', text: typed }) : []
})

const results = computed(() => {
  if (asked.value) return below.people.value.map(foundResult)
  const typed = text.value.trim()
  const actions = findActions(typed, menu.value.map((entry) => entry.name))
  if (!typed) return actions
  const places = [...findPlaces(typed), ...landmarks.value.map((n) => placeResult(n.text, n.at))]
  // A village comes before the people who only live in it.
  const closeness = (r: Result) => Number(r.name === typed) + Number(r.name.includes(typed))
  return [...findPeople(typed), ...findGroups(typed), ...places, ...findDutyRooms(typed), ...actions]
    .sort((a, b) => closeness(b) - closeness(a))
    .concat(offerLookup(typed, below.ask))
})
function step(by: number): void {
  current.value = (current.value + by + results.value.length) % (results.value.length || 1)
  list.value?.children[current.value]?.scrollIntoView({ block: 'nearest' })
}
function choose(result?: Result): void {
  if (!result) return
  if (result.staysOpen) current.value = 0; else emit('close')
  result.choose()
}
</script>

<template>
  <div class="floating finder" role="dialog" :aria-label="$t('ui.search')">
    <input
      ref="field" v-model="text" maxlength="200" role="combobox" aria-expanded="true" aria-controls="found"
      :aria-activedescendant="results.length ? `found-${current}` : undefined" :placeholder="$t('search.how')"
      :aria-label="$t('search.hint')" data-testid="search-input" @blur="emit('close')"
      @keydown.esc.prevent="emit('close')"
      @keydown.down.prevent="step(1)" @keydown.up.prevent="step(-1)"
      @keydown.enter.prevent="$event.isComposing || choose(results[current])"
    />
    <ul id="found" ref="list" class="scroll" role="listbox" :aria-label="$t('ui.search')" @mousedown.prevent>
      <li
        v-for="(r, i) in results" :id="`found-${i}`" :key="i" role="option" :aria-selected="i === current"
        @click="choose(r)"
      >
        <Icon :name="r.icon" class="dim" />
        <span class="grow ellipsis">{{ r.name }}</span>
        <small class="dim ellipsis">{{ r.note }}</small>
      </li>
    </ul>
    <p v-if="failed" class="bad" role="alert">{{ failed }}</p>
    <LookupProgress v-if="asked" :lookup="progress" @mousedown.prevent />
    <p v-else-if="!results.length" class="empty">
      {{ record.unnamed.length ? $t('search.unnamed', { n: record.unnamed.length }) : $t('ui.nobody') }}
    </p>
  </div>
</template>

<style scoped>
.finder {
  position: absolute; z-index: 35; top: var(--space-2); left: 0; right: 0; display: flex; flex-direction: column;
  width: min(34rem, 96%); max-height: min(28rem, 96%); margin: auto; padding: var(--space-2);
  box-shadow: 0 0 0 1px var(--rim), 0 6px 30px var(--shade);
}
input { min-height: 2.6rem; font-size: var(--type-large); outline-offset: -2px; }
ul { margin: var(--space-2) 0 0; padding: 0; }
li {
  display: flex; align-items: center; gap: var(--space-2); padding: .4rem var(--space-2); border-radius: var(--round);
  cursor: pointer;
}
li:hover { background: var(--raised); } li[aria-selected=true] { background: var(--on); } small { max-width: 60%; }
</style>
