<script setup lang="ts">
import { computed, ref } from 'vue'
import type { Num } from '../wire/types'
import { useFeed } from './feed'
import { useRadio } from './radio'
import { words } from './words'

const emit = defineEmits<{ close: [] }>()
/** More groups than this don't fit on two screens, so a search field is shown. */
const SEARCH_THRESHOLD = 12
const feed = useFeed()
const radio = useRadio()
const searchText = ref('')
const list = computed(() => feed.list.filter((g) => !searchText.value || g.name.includes(searchText.value.trim())
  || String(g.number).includes(searchText.value.trim())).slice(0, 200))
function choose(n: Num) {
  radio.choose(n)
  emit('close')
}
</script>

<template>
  <section class="sheet" role="dialog" :aria-label="words.talk.choose" data-testid="groups">
    <header><b>{{ words.talk.choose }}</b><button class="x" :aria-label="words.close" @click="emit('close')">✕</button></header>
    <input v-if="feed.list.length > SEARCH_THRESHOLD" v-model="searchText" type="search" :placeholder="words.talk.find" />
    <ul>
      <li v-for="g in list" :key="g.number">
        <button class="pick" :class="{ on: g.number === radio.group }" :data-testid="`group-${g.number}`" @click="choose(g.number)">
          {{ g.name }}<small v-if="g.kind === 'broadcast'">{{ words.talk.receive_only }}</small>
        </button>
        <label>
          <input
            type="checkbox" :checked="radio.scanned.includes(g.number)" :disabled="g.number === radio.group" :data-testid="`scan-${g.number}`"
            @change="radio.listen(g.number, ($event.target as HTMLInputElement).checked)"
          />{{ words.talk.listen }}
        </label>
      </li>
    </ul>
    <p class="dim">{{ words.talk.scan_hint }}</p>
  </section>
</template>
