<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { emergencyName, emergencyNumber } from '../calls/emergency'
import { useFolders } from '../groups/folders'
import { search } from '../record/find'
import { labelOf } from '../record/label'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import HomeSite from '../sites/HomeSite.vue'
import { useSites } from '../sites/store'
import type { Num } from '../wire/types'
import { picks } from '../ui/enter'

type Kind = 'unit' | 'group' | 'position'
/** Lets the user search for and pick units, groups or positions. */
const props = defineProps<{
  modelValue: Num[]; kinds: Kind[]; single?: boolean
  /** The picked number will be called, so emergency numbers and other sites' duty rooms are offered too. */
  calls?: boolean
  /** Also people who are only in the address book. */
  book?: boolean
  /** Only this site's people. */
  own?: boolean
  /** Numbers that aren't offered. */
  except?: Num[]
}>()
const emit = defineEmits<{ 'update:modelValue': [Num[]] }>()
const { t } = useI18n()
const record = useRecord()
const session = useSession()
const folders = useFolders()
const text = ref('')
watch(text, record.needNames)

const units = computed(() => record.offeredUnits(props))
const candidates = computed(() => [
  ...(props.kinds.includes('position') ? record.positionList.map((o) => ({ number: o.number, name: o.name, kind: 'position' })) : []),
  ...(props.kinds.includes('group') ? record.groupList.map((o) => ({ number: o.number, name: o.name, kind: 'group' })) : []),
  ...(props.kinds.includes('unit') ? units.value.filter((u) => !u.revoked).map((o) => ({ number: o.number, name: labelOf(o)!, kind: 'unit' })) : []),
  ...(props.calls && props.kinds.includes('position') ? useSites().dutyRooms.map((o) => ({ ...o, kind: 'position' })) : []),
])
/** The typed emergency number, unless a unit has the same full number: the server would call that unit. */
const emergency = computed(() => {
  const number = props.calls ? emergencyNumber(text.value, session.site?.emergency) : undefined
  return number && !record.units.has(Number(number)) ? number : undefined
})
const allFound = computed(() => {
  const taken = new Set([...props.modelValue, ...(props.except ?? [])])
  const unpicked = candidates.value.filter((o) => !taken.has(o.number))
  const first = emergency.value ? [{ number: Number(emergency.value), name: t(emergencyName(emergency.value)), kind: 'outside' }] : []
  return first.concat(text.value.trim() ? search(unpicked, text.value, session.site?.number ?? 0) : unpicked)
})
const found = computed(() => allFound.value.slice(0, 12))
/** These are found, but not offered. "Nobody" would be untrue. */
const excepted = computed(() => {
  const except = new Set(props.except)
  return search(candidates.value.filter((o) => except.has(o.number)), text.value, session.site?.number ?? 0).slice(0, 5)
})
/** Favourites and folders, each to be added as a whole. */
const sets = computed(() => (props.single || !props.kinds.includes('group')
  ? []
  : folders.sets
    .map((s) => ({ ...s, groups: s.groups.filter((n) => record.groups.has(n) && !props.modelValue.includes(n)) }))
    .filter((s) => s.groups.length)))
function add(n: Num) { emit('update:modelValue', props.single ? [n] : [...props.modelValue, n]); text.value = '' }
const remove = (n: Num) => emit('update:modelValue', props.modelValue.filter((v) => v !== n))
</script>

<template>
  <div class="picker">
    <div class="row">
      <span v-for="n in modelValue" :key="n" class="chip on">
        {{ record.nameOf(n) }} <HomeSite v-if="record.units.has(n)" :number="n" />
        <button type="button" class="plain x" :aria-label="$t('ui.remove')" @click="remove(n)">✕</button>
      </span>
      <input
        v-model="text" class="grow" :placeholder="$t('ui.find')" :aria-label="$t('ui.find')" data-testid="picker-input"
        @keydown.enter.prevent="picks($event, text) && found[0] && add(found[0].number)"
      />
    </div>
    <div class="found">
      <slot name="all" :numbers="allFound.map((o) => o.number)" />
      <button
        v-for="s in sets" :key="s.name" type="button" class="small" data-testid="picker-set" @click="emit('update:modelValue', [...modelValue, ...s.groups])"
      >＋ {{ $t('folders.add_set', { name: s.name, n: s.groups.length }) }}
      </button>
      <button v-for="o in found" :key="o.number" type="button" class="small" :title="record.units.get(o.number)?.org" @click="add(o.number)">
        <span v-if="kinds.length > 1 || o.kind === 'outside'" class="dim">{{ $t(`ui.kind_${o.kind}`) }}</span> {{ o.name }} <span
          class="num"
        >{{ o.number }}</span> <HomeSite v-if="o.kind === 'unit'" :number="o.number" />
      </button>
      <slot v-if="$slots.excepted && excepted.length" name="excepted" :names="excepted.map((o) => o.name).join('、')" />
      <p v-else-if="!found.length && text.trim()" class="dim">{{ $t('ui.nobody') }}</p>
    </div>
  </div>
</template>

<style scoped>
.picker { display: grid; gap: .4rem; } .found { display: flex; flex-wrap: wrap; gap: .3rem; max-height: 8.2rem; overflow: auto; }
.picker > .row { max-height: 11rem; overflow: auto; }
.x { min-height: 0; padding: 0 .2rem; }
</style>
