<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { matches } from '../record/find'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import type { Num } from '../wire/types'
import MoreRows from './MoreRows.vue'
import PersonName from './PersonName.vue'
import StateOf from './StateOf.vue'
import { usePeople } from './store'

/** The members of a group who aren't known to be listening to it, with how or when they were online. */
const props = defineProps<{ group: Num; present?: (Num | undefined)[]; wanted?: string }>()
const [people, record] = [usePeople(), useRecord()]
const shown = ref(300)
const seated = computed(() => new Set(props.present))
const away = computed(() => (people.membersOf.get(props.group) ?? [])
  .filter((n) => !seated.value.has(n) && (!props.wanted || matches(props.wanted, record.nameOf(n), n))))
onMounted(() => attempt(() => people.loadAway(props.group)))
</script>

<template>
  <li v-if="away.length && present?.length" class="dim">{{ $t('people.others', { n: away.length }) }}</li>
  <li v-for="n in away.slice(0, shown)" :key="n" :data-testid="`away-${n}`">
    <PersonName :unit="n" :group="group" /> <StateOf :unit="n" />
  </li>
  <MoreRows v-model="shown" :of="away.length" />
</template>
