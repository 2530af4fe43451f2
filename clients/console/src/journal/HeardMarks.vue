<script setup lang="ts">
import { computed, ref } from 'vue'
import { reachWords } from '../delivery/summary'
import WideCarriage from '../delivery/WideCarriage.vue'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { notEnrolled, useGaps } from '../sites/gaps'
import { stamp } from '../ui/time'
import type { ID } from '../wire/types'
import { heard, tally } from './heard'

/** Shows which other sites heard a burst live or late. A click lists them by name. */
const props = defineProps<{ burst: ID; compact?: boolean }>()
const record = useRecord()
const session = useSession()
const gaps = useGaps()
const open = ref(false)
/**
 * How far the burst has come at each site. `carriages` has the reported states. Sites that share one of the
 * burst's groups but aren't enrolled here (`gaps.own`) cause no report, so they are added.
 */
const all = computed<{ site: number; state: string; at: number }[]>(() => {
  const reported = record.carriages.get(props.burst) ?? []
  const b = record.bursts.get(props.burst)
  const spokenAtThisSite = b && siteOf(b.talker) === session.site?.number
  const missed = new Set(spokenAtThisSite ? b.groups?.flatMap((n) => gaps.own.get(n) ?? []) : [])
  for (const c of reported) missed.delete(c.site)
  return [...[...missed].map((site) => ({ site, state: 'not_enrolled', at: 0 })), ...reported]
})
const wide = computed(() => record.carriages.get(props.burst)?.find((c) => c.wide))
const counts = computed(() => tally(all.value))
const signs = { live: '●', late: '◐', thin: '◔', waiting: '○', never: '✖' }
const colours = { live: 'good', late: 'warn', thin: 'warn', waiting: 'dim', never: 'bad' }
const words = { live: 'heard', late: 'heard_late', thin: 'heard_thin', waiting: 'heard_not', never: 'heard_never' }
const short = { live: 'at_live', late: 'at_late', thin: 'at_thin', waiting: 'at_not', never: 'at_never' }
const countIfSeveral = (n: number): string => (all.value.length > 1 ? ` ${n}` : '')
</script>

<template>
  <WideCarriage v-if="wide" :key="burst" kind="bursts" :latest="wide" />
  <span v-else-if="all.length" class="heard" :data-testid="`heard-${burst}`">
    <button class="plain small" :aria-expanded="open" :title="$t('journal.heard_list')" @click="open = !open" @keydown.esc="open = false">
      <span v-if="!compact" class="dim">{{ $t('journal.elsewhere') }}</span>
      <span v-for="c in counts" :key="c.how" :class="colours[c.how]" :data-heard="c.how" :data-n="c.n" :aria-label="$t(`journal.${words[c.how]}`, { n: c.n })">
        {{ signs[c.how] }}{{ compact ? c.n : ` ${$t(`journal.${short[c.how]}`)}${countIfSeveral(c.n)}` }}
      </span>
    </button>
    <ul v-if="open" @click="open = false">
      <li v-for="c in all" :key="c.site">
        <b>{{ gaps.nameOf(c.site) }}</b> <span
          :class="colours[heard(c)]"
        >{{ signs[heard(c)] }} {{ $t(`journal.heard_state.${heard(c)}`, { at: stamp(c.at) }) }}</span>
        <span v-if="notEnrolled(c)" class="bad"> · {{ reachWords.reason.not_enrolled }}</span>
      </li>
    </ul>
  </span>
  <span v-else></span>
</template>

<style scoped>
.heard { position: relative; } button { padding: 0 .2rem; min-height: 0; line-height: 1.3; display: flex; flex-wrap: wrap; gap: 0 .35rem; font-size: .9rem; }
ul {
  position: absolute; right: 0; top: 100%; z-index: 5; margin: 0; padding: .5rem .8rem; list-style: none; background: var(--raised);
  border: 1px solid var(--accent); border-radius: .4rem; white-space: nowrap;
}
</style>
