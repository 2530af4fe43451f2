<script setup lang="ts">
import { computed } from 'vue'
import { useEvent } from '../ui/element'
import { useMine } from './mine'
import { lifts, tint } from './own'
import { minute } from './words'
import EndExercise from '../plans/EndExercise.vue'
import RealMark from '../plans/RealMark.vue'

/** Covers the page with the user's own notice until it is confirmed. Alerts, calls and the talk key stay usable. */
const mine = useMine()
const n = computed(() => mine.open[0])
// An open page proves nothing at night, and "read" delays the telephone call. Somebody must be at the desk.
const look = () => { if (n.value) mine.tell(n.value, 'read') }
useEvent('pointermove', look)
useEvent('keydown', look)
</script>

<template>
  <section v-if="n" :key="n.id" class="own" :class="tint(n)" role="alertdialog" :aria-label="n.title" data-testid="own-warning">
    <p class="row kind">
      <b v-if="n.exercise" class="drill">{{ $t('warnings.exercise') }}</b>
      <RealMark :mark="n.exercise" />
      <b>{{ $t(`warnings.own.${n.kind}`) }}</b>
      <EndExercise v-if="!n.exercise" data-testid="own-end-exercise" />
      <span v-if="mine.open.length > 1">{{ $t('warnings.own.more', { n: mine.open.length - 1 }) }}</span>
    </p>
    <div class="scroll said" tabindex="0">
      <h2>{{ n.title }}</h2>
      <p v-if="n.instruction" class="instruction">{{ n.instruction }}</p>
      <p v-if="n.description">{{ n.description }}</p>
      <p>{{ n.issuer }} {{ minute(n.at) }}<template v-if="n.ends"> · {{ $t('warnings.until', { at: minute(n.ends) }) }}</template></p>
    </div>
    <button data-testid="own-confirm" @click="mine.tell(n, 'confirmed')">{{ $t(lifts(n) ? 'warnings.own.seen' : 'warnings.own.confirm') }}</button>
  </section>
</template>

<style scoped>
.own {
  position: absolute; inset: 0; z-index: 40; display: flex; flex-direction: column; gap: 1rem; justify-content: center; padding: 1rem 12%;
  background: var(--tint); color: var(--tint-ink); font-size: 1.25rem;
}
.kind { gap: 1rem; margin: 0; font-size: 1.4rem; } .drill { padding: 0 .8rem; background: var(--drill); color: var(--drill-ink); border-radius: .3rem; }
.kind button { color: var(--text); }
.said { white-space: pre-wrap; overflow-wrap: anywhere; } h2 { font-size: 2.6rem; margin-bottom: .8rem; } .instruction { font-size: 1.8rem; font-weight: 600; }
.own > button {
  flex: none; align-self: start; min-width: 16rem; min-height: 4rem; font-size: 1.7rem; font-weight: 700; background: var(--tint-ink); color: var(--tint);
}
:focus-visible { outline-color: var(--tint-ink); }
</style>
