<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import FaultCause from '../gateways/FaultCause.vue'
import { maintains } from '../health/address'
import { bearerName } from '../thin/words'
import { marks } from '../ui/level'
import { now, octets, span, stamp } from '../ui/time'
import type { SiteLink, SiteState, ThinLine } from '../wire/types'
import { precedences } from '../ui/precedences'
import LostLine from './LostLine.vue'
import { backlog, bearing as linkState, isLost, isThin, level, queued, rate, urgent } from './condition'
import { isCutOff } from './reach'
import RivalLine from './RivalLine.vue'
import { useSites } from './store'

/** Another site: its links, its state, and what is queued for it. `open` shows the details. */
const props = defineProps<{ site: SiteState; depth: number; open: boolean; line?: ThinLine }>()
const emit = defineEmits<{ toggle: [] }>()
const { t, te } = useI18n()
const sites = useSites()
const s = computed(() => props.site)
const severity = computed(() => level(s.value))
const isCut = computed(() => isCutOff(s.value))
const stateText = computed(() => {
  if (isLost(s.value)) return t('lost.state')
  return t(`sites.state.${isThin(s.value) ? 'thin' : s.value.silence ?? s.value.state}`)
})
const hasOwnLink = computed(() => s.value.links.some((l) => !l.down && !l.others))
const upLinks = computed(() => s.value.links.filter((l) => linkState(l) === 'up'))
/** The neighbours that forward to a site in state 'forwarded'. */
const via = computed(() => (s.value.via ?? []).map((v) => sites.nameOf(v)).join('、'))
const nonEmptyQueues = computed(() => backlog(s.value, props.line).map((count, i) => ({ count, i }))
  .filter((q) => q.count))
const waiting = computed(() => nonEmptyQueues.value.reduce((n, q) => n + q.count, 0))
const release = computed(() => {
  const n = s.value.cluster_version
  if (!n) return t('lineage.unknown')
  return t(s.value.release ? 'lineage.release' : 'lineage.unnamed', { release: s.value.release, n })
})
/** The time until a bearer's queue is empty. Only the site has a count, since several bearers may carry one item. */
function queueSummary(l: SiteLink): string {
  const q = queued(l)
  if (!q.length) return linkState(l) === 'up' ? t('sites.link_idle') : ''
  return t('sites.through', { t: span(Math.max(...q.map((x) => x.drain))) })
}
function linkStateText(l: SiteLink): string {
  if (linkState(l) === 'down') return t('sites.link_down', { t: span(now.value - l.down!) })
  if (l.thin && !l.ready) return t(l.trouble ? 'sites.link_tried' : 'sites.state.not_tried')
  if (l.thin) return t('sites.link_answered') // `since` is when our own device came up
  return linkState(l) === 'up' ? t('sites.link_up', { t: span(now.value - l.since) }) : t('sites.link_opening')
}
// A link's flags in the template: `clear` means unencrypted, and `one_way` that no receipts come back.
const linkMarks = { down: '✖', up: '●', opening: '○' }
const linkColours = { down: 'bad', up: 'good', opening: '' }
/** Queues are ordered by precedence. The first two are flash-override and flash. */
const URGENT_QUEUES = 2
</script>

<template>
  <article class="siterow" :class="severity" :data-testid="`site-${s.site}`" :data-state="s.state">
    <div class="wires">
      <div v-for="l in s.links" :key="l.node + l.bearer + l.remote" class="wire" :class="linkState(l)" :data-bearer="l.bearer" :data-bearing="linkState(l)">
        <span class="line" aria-hidden="true"></span>
        <span class="tag">
          <b>{{ linkMarks[linkState(l)] }} {{ bearerName(l.bearer) }}</b> <template v-if="linkState(l) === 'up'">{{ rate(l.rate) }}</template>
        </span>
        <small :class="{ warn: l.clear }">
          {{ linkStateText(l) }}<template v-if="l.others">{{ $t('sites.others') }}</template>
          <template v-if="l.one_way">{{ $t('sites.one_way') }}</template>
          <b v-if="l.trouble" class="bad"> · {{ $t(te(`sites.trouble.${l.trouble}`) ? `sites.trouble.${l.trouble}` : 'sites.trouble.unwritable') }}</b>
          <template v-if="l.clear">{{ $t('sites.clear') }}</template>
          <template v-if="queueSummary(l)"> · {{ queueSummary(l) }}</template>
        </small>
      </div>
      <div v-if="s.state === 'forwarded'" class="wire up">
        <span class="line dotted" aria-hidden="true"></span>
        <span class="tag"><b>{{ $t('sites.by', { via }) }}</b></span>
        <small v-if="!hasOwnLink">{{ $t('sites.no_own') }}</small>
      </div>
      <div v-else-if="s.silence === 'by_files'" class="wire opening">
        <span class="line" aria-hidden="true"></span><span class="tag"><b>○ {{ bearerName('courier') }}</b></span>
      </div>
      <div v-else-if="!s.links.length && s.state !== 'expelled'" class="wire down">
        <span class="line" aria-hidden="true"></span><span class="tag"><b>✖ {{ $t('sites.no_link') }}</b></span>
      </div>
    </div>
    <button class="card" :style="{ marginLeft: `${depth * 1.4}rem` }" :aria-expanded="open" :data-testid="`site-${s.site}-open`" @click="emit('toggle')">
      <span class="head">
        <span v-if="depth" class="dim" aria-hidden="true">└</span>
        <b class="big ellipsis">{{ s.name }}</b> <small class="dim">{{ s.site }}<template v-if="s.code"> · {{ s.code }}</template></small>
        <b class="state" :class="severity">
          {{ marks[severity] }} {{ stateText }}<template v-if="isCut && s.heard">&nbsp;{{ span(now - s.heard) }}</template>
        </b>
      </span>
      <span class="line2"><span class="dim">{{ s.heard ? $t('sites.heard', { at: stamp(s.heard) }) : $t('sites.never') }}</span>
        <span v-if="maintains()" class="dim" :data-testid="`site-${s.site}-release`">{{ release }}</span>
        <span v-if="s.live" class="good">● {{ $t('sites.live', { n: s.live_groups ?? 0 }) }}</span>
        <span v-if="s.state === 'expelled'" class="dim">{{ $t('sites.expelled', { at: stamp(s.expelled ?? 0) }) }}</span>
        <template v-else-if="waiting">
          <b :class="urgent(s) ? 'warn' : ''">{{ $t('sites.waiting', { n: waiting }) }}</b>
          <span v-for="q in nonEmptyQueues" :key="q.i" class="chip" :class="{ bad: q.i < URGENT_QUEUES }">
            {{ $t(`precedence.${precedences[q.i]}`) }} {{ q.count }}
          </span>
        </template>
        <span v-else-if="s.waiting" class="dim">{{ $t('sites.other_data', { size: octets(s.octets) }) }}</span>
        <span v-else-if="!s.acked" class="dim">{{ $t('sites.idle') }}</span>
        <span v-else class="good">✓ {{ $t('sites.settled') }}</span></span>
    </button>
    <slot></slot>
    <RivalLine :site="s" />
    <LostLine :site="s" :details="open" />
    <div v-if="open" class="detail" :data-testid="`site-${s.site}-detail`">
      <table>
        <thead>
          <tr>
            <th>{{ $t('sites.col.bearer') }}</th><th>{{ $t('sites.col.node') }}</th>
            <th>{{ $t('sites.col.remote') }}</th><th>{{ $t('sites.col.rate') }}</th>
            <th v-for="p in precedences" :key="p">{{ $t(`precedence.${p}`) }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="l in s.links" :key="l.node + l.bearer + l.remote">
            <td><b :class="linkColours[linkState(l)]">{{ bearerName(l.bearer) }}</b> <small>{{ linkStateText(l) }}</small></td>
            <td>{{ l.node }}</td><td class="num">{{ l.remote }}</td><td class="num">{{ rate(l.rate) }}</td>
            <td v-for="(p, i) in precedences" :key="p">
              <template v-if="l.queue[i]?.count || l.queue[i]?.octets">
                {{ octets(l.queue[i]!.octets) }}<small>
                  {{ $t('sites.through', { t: span(l.queue[i]!.drain_ms ?? 0) }) }}
                </small>
              </template>
              <span v-else class="dim">—</span>
            </td>
          </tr>
          <tr v-if="!upLinks.length">
            <td colspan="4">{{ $t('sites.stored') }}</td>
            <td v-for="(p, i) in precedences" :key="p">
              <template v-if="s.queue[i]?.count">{{ octets(s.queue[i]!.octets) }}</template>
              <span v-else class="dim">—</span>
            </td>
          </tr>
        </tbody>
      </table>
      <div v-for="e in maintains() ? s.link_errors : []" :key="e.node + e.bearer" data-testid="link-error">
        {{ $t('checkup.link_error', { bearer: bearerName(e.bearer), node: e.node, at: stamp(e.at) }) }}
        <FaultCause :message="e.error" />
      </div>
      <p class="dim">
        {{ $t('sites.totals', { acked: s.acked, taken: s.taken }) }}<template
          v-if="s.on_the_way"
        > · {{ $t('sites.on_the_way', { n: s.on_the_way }) }}</template>
        <template v-if="s.blocked"> · {{ $t('sites.blocked', { n: s.blocked }) }}</template>
      </p>
      <p v-if="s.state === 'one_way'">{{ $t('sites.one_way_means') }}</p>
      <p v-if="isCut">{{ $t('sites.cut_means') }}</p>
    </div>
  </article>
</template>

<style scoped>
.siterow {
  display: grid; grid-template-columns: minmax(17rem, 26rem) minmax(0, 1fr); gap: 0 .4rem; align-items: center; padding: .3rem 0;
  border-bottom: 1px solid var(--line);
}
.siterow.dim { color: var(--dim); } .siterow.good, .siterow.warn, .siterow.bad { color: inherit; }
.wires { display: grid; gap: .3rem; }
.wire { position: relative; display: grid; justify-items: center; text-align: center; line-height: 1.25; padding: .05rem .4rem; }
.line { position: absolute; left: 0; right: 0; top: .72em; border-top: .2rem solid var(--talk); }
.down .line { border-top-style: dashed; border-color: var(--bad); } .opening .line { border-top-style: dotted; border-color: var(--wait); }
.line.dotted { border-top-style: dotted; }
.tag { position: relative; background: var(--panel); padding: 0 .5rem; } .down .tag b { color: var(--bad); } .up .tag b { color: var(--talk); }
.opening .tag b { color: var(--wait); } small { color: var(--dim); }
.card { text-align: left; white-space: normal; display: grid; gap: .1rem; padding: .35rem .7rem; border-left: .3rem solid var(--line); min-width: 0; }
.good > .card { border-left-color: var(--talk); } .warn > .card { border-left-color: var(--wait); } .bad > .card { border-left-color: var(--bad); }
.head, .line2 { display: flex; flex-wrap: wrap; gap: .1rem .6rem; align-items: baseline; } .big { font-size: 1.1rem; }
.state { margin-left: auto; white-space: nowrap; }
.detail { grid-column: 1 / -1; background: var(--well); border-radius: .4rem; padding: .4rem .6rem; margin: .3rem 0; overflow-x: auto; }
.detail p { margin: .3rem 0 0; } td small { display: block; } th { position: static; background: none; }
</style>
