<script setup lang="ts">
import { computed } from 'vue'
import type { Part } from './board'
import { FIRST_AND_COUNT, fit } from './room'
import type { Line } from './words'

/** A list beside the queue. */
const { part, room } = defineProps<{ name: string; heading: string; part: Part<Line>; room: number; none?: string }>()
const list = computed(() => fit(part, room))
</script>

<template>
  <section
    v-if="part.total || none" :data-testid="name" :data-part="name"
    :style="room <= FIRST_AND_COUNT ? { maxHeight: 'none' } : undefined"
  >
    <h2>{{ heading }}</h2>
    <ul>
      <li v-for="x in list.shown" :key="x.id" :class="{ warn: x.warns }">
        <b v-if="x.mark" :class="x.mark" :data-testid="x.mark">{{ $t(x.mark === 'drill' ? 'exercise.tag' : 'exercise.real') }}</b>
        {{ x.text }} <small>{{ x.note }}</small>
      </li>
      <li v-if="list.more" class="dim">{{ $t('situation.more', { n: list.more }) }}</li>
      <li v-if="!part.total" class="dim">{{ none }}</li>
    </ul>
  </section>
</template>

<style scoped>
section { min-height: 0; overflow: hidden; padding: .35rem .6rem; border-radius: .3rem; background: var(--panel); }
h2 { font-size: .85em; color: var(--dim); font-weight: 500; }
ul { margin: 0; padding: 0; list-style: none; }
li { margin-top: .2em; line-height: 1.25; word-break: keep-all; overflow-wrap: anywhere; }
b { white-space: nowrap; }
small { display: inline-block; color: var(--dim); }
.drill { background: var(--drill); color: var(--drill-ink); padding: 0 .3rem; }
</style>
