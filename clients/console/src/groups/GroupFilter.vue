<script setup lang="ts">
import { ref } from 'vue'
import { isTyping } from '../floor/keys'
import Icon from '../ui/Icon.vue'
import { useEvent } from '../ui/element'
import { picks } from '../ui/enter'
import { useFolders } from './folders'

/** Filters many groups by name, folder, and whether they are heard. */
defineProps<{ modelValue: string; count: number }>()
const emit = defineEmits<{ 'update:modelValue': [string]; enter: [] }>()
const folders = useFolders()
const field = ref<HTMLInputElement>()
/** A shelf is a filter. These are the fixed ones, as [ID, text key]. A folder's ID is "/" and its name. */
const shelves = [['', 'all'], ['heard', 'heard'], ['favourites', 'favourites']] as const
function focusOnSlash(e: KeyboardEvent) {
  const isPlainSlash = e.key === '/' && !e.ctrlKey && !e.altKey && !e.metaKey
  if (isPlainSlash && !isTyping(e.target)) { e.preventDefault(); field.value?.select() }
}
useEvent('keydown', focusOnSlash)
</script>

<template>
  <div class="row filter" role="search">
    <input
      ref="field" type="search" :value="modelValue" :placeholder="$t('folders.search')" :aria-label="$t('folders.search')" data-testid="group-search"
      @input="emit('update:modelValue', ($event.target as HTMLInputElement).value)" @keydown.enter.prevent="picks($event, modelValue) && emit('enter')"
      @keydown.esc="emit('update:modelValue', '')"
    />
    <span class="row shelves" role="group" :aria-label="$t('folders.shelves')">
      <button
        v-for="[id, text] in shelves" :key="id" class="small" :class="{ on: folders.shelf === id }" :aria-pressed="folders.shelf === id"
        :data-testid="`shelf-${text}`" @click="folders.shelf = id"
      >
        <Icon v-if="id === 'favourites'" name="star" /> {{ $t(`folders.${text}`) }}
      </button>
      <button
        v-for="f in folders.folders" :key="f.name" class="small ellipsis" :class="{ on: folders.shelf === `/${f.name}` }"
        :aria-pressed="folders.shelf === `/${f.name}`" :title="f.name" data-testid="folder" @click="folders.shelf = `/${f.name}`"
      >
        {{ f.name }} <span class="num">{{ f.groups.length }}</span>
      </button>
    </span>
    <span class="dim" role="status">{{ modelValue || folders.shelf ? $t('folders.found', { n: count }) : '' }}</span>
  </div>
</template>

<style scoped>
.filter { gap: .3rem .6rem; } input { width: 17rem; } .shelves { gap: .25rem; max-height: 4.2rem; overflow: auto; } .shelves button { max-width: 12rem; }
</style>
