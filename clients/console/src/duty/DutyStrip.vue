<script setup lang="ts">
import { computed } from 'vue'
import ReportHint from '../reports/ReportHint.vue'
import { useUnarrived } from '../reports/unarrived'
import { useEvent } from '../ui/element'
import { now, span } from '../ui/time'
import { useUi } from '../ui/ui'
import EntryDialog from './EntryDialog.vue'
import IncidentDialog from './IncidentDialog.vue'
import ListDialog from './ListDialog.vue'
import OpenDialog from './OpenDialog.vue'
import { useDuty } from './store'

/** The open incidents with their running time, on every page. Alt+J opens the duty log's dialog. */
const duty = useDuty()
/** `cutOff` lists the reports that can't reach the site above. They keep the strip in view. */
const unarrived = useUnarrived()
/**
 * A full-screen wall (`ui.bare`) hides the strip. Its dialogs stay, or they would pop up when the wall
 * closes.
 */
const ui = useUi()
const MAX_SHOWN = 12
/** The most serious incidents, and always this position's own. */
const shown = computed(() => duty.open.filter((x, i) => i < MAX_SHOWN || x === duty.current))
/** Levels run from 1, the most serious, to 4. An incident may have none. */
const isGrave = (level?: number): boolean => !!level && level < 3
function onKeydown(e: KeyboardEvent) {
  const isAltJ = e.altKey && !e.ctrlKey && !e.metaKey && e.code === 'KeyJ'
  if (!isAltJ || !duty.writes) return
  e.preventDefault()
  duty.writing = true
}
useEvent('keydown', onKeydown)
</script>

<template>
  <section
    v-if="(duty.open.length || unarrived.cutOff.length) && !ui.bare" class="strip noprint"
    :aria-label="$t('duty.incidents')" data-testid="incidents"
  >
    <b>{{ $t('duty.incidents') }}</b>
    <div class="grow">
      <button
        v-for="x in shown" :key="x.id" class="small" :class="{ on: x === duty.current, grave: isGrave(x.level) }" :data-testid="`incident-${x.id}`"
        @click="duty.shown = x.id"
      >
        <small v-if="x.exercise" class="chip" :title="x.exercise">{{ $t('exercise.mark', { name: '' }) }}</small>
        <span class="ellipsis">{{ x.title }}</span> <b class="num">{{ span(now - x.began) }}</b>
        <small v-if="x === duty.current"> · {{ $t('duty.current') }}</small>
      </button>
    </div>
    <button v-if="shown.length < duty.open.length" class="small" data-testid="incidents-all" @click="duty.choosing = {}">
      {{ $t('duty.all', { n: duty.open.length }) }}
    </button>
    <ReportHint />
    <template v-if="duty.writes">
      <button class="small" data-testid="entry-write" title="Alt+J" @click="duty.writing = true">{{ $t('duty.write') }}</button>
      <button class="small" data-testid="incident-new" @click="duty.opening = {}">{{ $t('duty.open') }}</button>
    </template>
  </section>
  <IncidentDialog v-if="duty.shown" :id="duty.shown" :key="duty.shown" @close="duty.shown = undefined" />
  <ListDialog v-if="duty.choosing" :thing="duty.choosing.thing" @close="duty.choosing = undefined" />
  <OpenDialog v-if="duty.opening" :from="duty.opening" @close="duty.opening = undefined" />
  <EntryDialog v-if="duty.writing" @close="duty.writing = false" />
</template>

<style scoped>
.strip { display: flex; gap: .4rem; align-items: center; padding: .2rem .8rem; border-bottom: 1px solid var(--line); background: var(--panel); flex: none; }
.strip > b { flex: none; }
.strip div { display: flex; gap: .4rem; min-width: 0; overflow-x: auto; } .strip button { display: inline-flex; gap: .4rem; align-items: center; flex: none; }
.ellipsis { max-width: 14rem; } .grave { border-color: var(--bad); } .grave .num { color: var(--bad); }
</style>
