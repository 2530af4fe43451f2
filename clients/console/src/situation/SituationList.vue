<script setup lang="ts">
import type { Fitted } from './order'
import { countdown, lasted, since, title } from './words'

/** A list at the side of the screen. */
defineProps<{ name: 'away' | 'decisions' | 'talking'; list: Fitted; now: number; inExercise?: boolean }>()
</script>

<template>
  <section :data-testid="name" :data-part="name">
    <h2>{{ $t(`situation.${name}`) }}</h2>
    <ul>
      <li v-for="x in list.shown" :key="x.kind + x.id" :class="[x.kind, x.state]">
        <b v-if="x.exercise" class="drill" data-testid="drill">{{ $t('exercise.tag') }}</b>
        <b v-else-if="inExercise && x.state === 'emergency'" data-testid="real">{{ $t('exercise.real') }}</b>
        {{ title(x) }}
        <b v-if="x.due" :class="x.due < now ? 'bad' : 'warn'">{{ countdown(x.due, now) }}</b>
        <small v-else-if="x.kind === 'talk'">{{ lasted(x.since, now) }}</small>
        <small v-else-if="x.since || (x.kind === 'site' && x.state !== 'undated')">{{ since(x.since, now) }}</small>
      </li>
      <li v-if="list.more" class="more">{{ $t('situation.more', { n: list.more }) }}</li>
      <li v-if="!list.shown.length" class="none">{{ $t(`situation.none_${name}`) }}</li>
    </ul>
  </section>
</template>

<style scoped>
section { min-height: 0; overflow: hidden; padding: .35rem .6rem; border-radius: .3rem; background: var(--panel); }
h2 { font-size: .85rem; color: var(--dim); font-weight: 500; }
ul { margin: 0; padding: 0; list-style: none; }
li { margin-top: .25rem; line-height: 1.25; word-break: keep-all; overflow-wrap: anywhere; }
b, small { white-space: nowrap; }
small { color: var(--dim); }
.site, .node, .down { color: var(--wait); } .lost, .emergency { color: var(--bad); font-weight: 700; }
.drill { background: var(--drill); color: var(--drill-ink); padding: 0 .3rem; }
.more { color: var(--wait); font-weight: 600; } .none { color: var(--talk); }
</style>
