<script setup lang="ts">
import { computed } from 'vue'
import { markedTitle } from '../plans/marked'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import type { ID, IncidentThing } from '../wire/types'
import { useDuty } from './store'

/**
 * Files a thing, such as a call or an alert, under this position's incident or the only open one. A list
 * offers the others. A quiet button is shown only while an incident is open.
 */
const props = defineProps<{ thing: IncidentThing; title?: string; quiet?: boolean }>()
const duty = useDuty()
const filedUnder = computed(() => duty.under(props.thing))
const target = computed(() => {
  const x = duty.current ?? (duty.open.length === 1 ? duty.open[0] : undefined)
  return x && !filedUnder.value.includes(x) ? x : undefined
})
/** The list is kept short, since a page can have hundreds of these buttons. A dialog offers the rest. */
const MAX_OPTIONS = 8
const others = computed(() => duty.open.filter((x) => x !== target.value && !filedUnder.value.includes(x)))
const file = (id: ID) => attempt(() => duty.file(id, props.thing))
const openNew = () => { duty.opening = { thing: props.thing, title: props.title } }
function choose(e: Event) {
  const select = e.target as HTMLSelectElement
  if (select.value === 'new') openNew()
  else if (select.value === 'all') duty.choosing = { thing: props.thing }
  else void file(select.value)
  select.value = ''
}
</script>

<template>
  <span v-if="duty.writes && (duty.open.length || !quiet)" class="file noprint" :data-testid="`file-${thing.key}`">
    <button v-for="x in filedUnder" :key="x.id" class="plain small" :title="markedTitle(x)" @click="duty.shown = x.id">
      ✓ {{ markedTitle(x) }}
    </button>
    <button
      v-if="target" class="plain small dim" :title="$t('duty.file_under', { title: markedTitle(target) })"
      :data-testid="`file-${thing.key}-now`" @click="file(target.id)"
    >
      <Icon name="file" /><span class="sr">{{ $t('duty.file_under', { title: markedTitle(target) }) }}</span>
    </button>
    <button
      v-else-if="!duty.open.length" class="plain small dim" :title="$t('duty.open_from')"
      :data-testid="`file-${thing.key}-new`" @click="openNew"
    >
      <Icon name="file" /><span class="sr">{{ $t('duty.open_from') }}</span>
    </button>
    <select v-if="duty.open.length" :class="{ narrow: target || filedUnder.length }" :aria-label="$t('duty.file')" value="" @change="choose">
      <option value="" disabled>{{ target || filedUnder.length ? '' : $t('duty.file') }}</option>
      <option v-for="x in others.slice(0, MAX_OPTIONS)" :key="x.id" :value="x.id">{{ markedTitle(x) }}</option>
      <option v-if="others.length > MAX_OPTIONS" value="all">{{ $t('duty.all', { n: duty.open.length }) }}</option>
      <option value="new">{{ $t('duty.open_from') }}</option>
    </select>
  </span>
</template>

<style scoped>
.file { position: relative; display: inline-flex; align-items: center; }
.file button {
  max-width: 9rem; padding: 0 var(--space-1); overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
}
select {
  min-height: 1.8rem; max-width: 5.2rem; padding: 0; border: 0; background-color: transparent; color: var(--dim);
  font-size: var(--type-small);
}
.narrow { width: 1.3rem; } option { background: var(--panel); color: var(--text); }
</style>
