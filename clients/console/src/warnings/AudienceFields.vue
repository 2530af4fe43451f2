<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import NumberPicker from '../people/NumberPicker.vue'
import type { Whom } from './form'

/** Chooses who gets a warning. A call list has no area, and isn't announced. */
const whom = defineModel<Whom>({ required: true })
const props = defineProps<{ callList?: boolean; narrowest?: Whom['reach'] }>()
const record = useRecord()
/** all: everybody in the area. duty: those who have a duty. named: only the chosen groups and people. */
const reaches = computed(() => {
  const all: Whom['reach'][] = props.callList ? ['duty', 'named'] : ['all', 'duty', 'named']
  return all.slice(0, all.indexOf(props.narrowest ?? 'named') + 1)
})
const named = computed({
  get: () => [...whom.value.groups, ...whom.value.units],
  set: (list) => Object.assign(whom.value, { groups: list.filter((n) => record.groups.has(n)), units: list.filter((n) => !record.groups.has(n)) }),
})
</script>

<template>
  <div class="field">
    <span>{{ $t('warnings.whom.title') }}</span>
    <div class="row reaches">
      <button
        v-for="r in reaches" :key="r" class="grow" :class="{ on: whom.reach === r }" type="button" :aria-pressed="whom.reach === r" :data-testid="`reach-${r}`"
        @click="whom.reach = r"
      >
        {{ $t(`warnings.whom.${r}`) }}
      </button>
    </div>
    <input v-if="whom.reach === 'duty'" v-model="whom.duties" :placeholder="$t('warnings.whom.duties')" :aria-label="$t('warnings.whom.duties')" />
  </div>
  <details :open="whom.reach === 'named' || named.length > 0">
    <summary>{{ $t(whom.reach === 'named' ? 'warnings.whom.choose' : 'warnings.whom.also') }}</summary>
    <NumberPicker v-model="named" :kinds="['group', 'unit']" book />
  </details>
  <details v-if="!callList" :open="whom.announce.length > 0">
    <summary>{{ $t('warnings.whom.announce') }}</summary>
    <NumberPicker v-model="whom.announce" :kinds="['group']" />
  </details>
</template>

<style scoped>.reaches { gap: .3rem; } .reaches button { flex: 1 1 auto; } summary { cursor: pointer; padding: .2rem 0; }</style>
