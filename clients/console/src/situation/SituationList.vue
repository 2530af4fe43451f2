<script setup lang="ts">
import type { Fitted } from './order'
import { ROWS } from './order'
import { lasted, since, title } from './words'

/** A list at the side of the screen. Its height is fixed, however many rows are filled. */
defineProps<{ name: 'away' | 'decisions' | 'talking'; list: Fitted; now: number; inExercise?: boolean }>()
</script>

<template>
  <section :data-testid="name">
    <h2>{{ $t(`situation.${name}`) }}</h2>
    <ul :style="{ height: `${ROWS[name] * 1.62}rem` }">
      <li v-for="x in list.shown" :key="x.kind + x.id" :class="[x.kind, x.state]">
        <b v-if="x.exercise" class="drill" data-testid="drill">{{ $t('exercise.tag') }}</b>
        <b v-else-if="inExercise && x.state === 'emergency'" data-testid="real">{{ $t('exercise.real') }}</b>
        <span>{{ title(x) }}</span>
        <small v-if="x.kind === 'talk'">{{ lasted(x.since, now) }}</small><small v-else-if="x.since || x.kind === 'site'">{{ since(x.since, now) }}</small>
      </li>
      <li v-if="list.more" class="more">{{ $t('situation.more', { n: list.more }) }}</li>
      <li v-if="!list.shown.length" class="none">{{ $t(`situation.none_${name}`) }}</li>
    </ul>
  </section>
</template>

<style scoped>
section { background: var(--panel); border-radius: .4rem; padding: .3rem .7rem .4rem; }
h2 { font-size: 1.05rem; color: var(--dim); font-weight: 500; }
ul { margin: 0; padding: 0; list-style: none; overflow: hidden; }
li { display: flex; align-items: baseline; gap: .6rem; height: 1.62rem; line-height: 1.62rem; font-size: 1.15rem; white-space: nowrap; }
span { flex: 1; min-width: 0; overflow: hidden; text-overflow: ellipsis; } small { font-size: 1rem; color: var(--dim); }
.site, .node, .down { color: var(--wait); } .lost, .emergency { color: var(--bad); font-weight: 700; }
.drill { background: var(--drill); color: var(--drill-ink); padding: 0 .3rem; }
.more { color: var(--wait); font-weight: 600; } .none { color: var(--talk); }
</style>
