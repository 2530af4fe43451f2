<script setup lang="ts">
import { onUnmounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { maintains } from '../health/address'
import { useLink } from '../session/link'
import { diskLow } from '../status/disk'
import { marks } from '../ui/level'
import { octets, span, stamp } from '../ui/time'
import { get } from '../wire/http'
import type { List, NodeState, Status } from '../wire/types'
import { level, why } from './condition'

/** The site's nodes. What a fault means is said once, among the problems. */
const POLL_MS = 5000
const link = useLink()
const { t } = useI18n()
const list = ref<NodeState[]>([])
const failed = ref(false)

async function load() {
  try { list.value = (await get<List<NodeState>>('/nodes')).items ?? []; failed.value = false } catch { failed.value = true }
}
void load()
const timer = setInterval(() => void load(), POLL_MS)
watch(() => link.up, (up) => { if (up) void load() })
onUnmounted(() => clearInterval(timer))

function power({ power: p }: Status): string {
  if (!p) return t('nodes.power_unknown')
  if (!p.known) return t('degraded.ups_unknown')
  const left = p.runtime_s === undefined ? '' : t('nodes.battery_left', { n: Math.floor(p.runtime_s / 60) })
  if (p.on_battery) return t('nodes.battery', { n: p.charge ?? '?' }) + left
  return t(p.testing ? 'nodes.ups_test' : 'nodes.mains') + (p.charge === undefined ? '' : ` (${p.charge}%)`)
}
const dotted = (...words: unknown[]) => words.filter(Boolean).join(' · ')
const stateDetails = (n: NodeState) => dotted(!n.reachable && n.heard && t('sites.heard', { at: stamp(n.heard) }),
  n.via && t('nodes.via', { node: n.via }), n.reachable && n.lag && t('nodes.lag', { n: n.lag }), n.held && t('nodes.held', { n: n.held }))
const role = (n: NodeState) => dotted(n.leader && t('nodes.leader'), n.role && t(`nodes.role.${n.role}`), why(n) && t(`nodes.why.${why(n)}`))
const program = (s: Status) => dotted(
  t('nodes.program', { version: s.version, up: span(s.uptime_s * 1000), mem: octets(s.rss), ms: s.clock_error_ms }),
  s.retention_backlog && t('nodes.retention_backlog', { n: s.retention_backlog }))
</script>

<template>
  <section class="panel col">
    <h2>{{ $t('nodes.title') }}</h2>
    <p v-if="failed" class="warn">{{ $t('health.failed') }}</p>
    <table v-if="list.length">
      <thead>
        <tr><th v-for="c in ['node', 'state', 'disk', 'power', 'load']" :key="c">{{ $t(`nodes.col.${c}`) }}</th></tr>
      </thead>
      <tbody>
        <tr v-for="n in list" :key="n.node" :class="{ dim: !n.reachable }" :data-testid="`node-${n.node}`" :data-state="n.state">
          <td>
            <b>{{ n.node }}</b> <span v-if="n.here" class="chip">{{ $t('nodes.here') }}</span>
            <small v-if="maintains()">{{ dotted(n.url?.replace('https://', '') ?? n.address, role(n)) }}</small>
          </td>
          <td><b :class="level(n)">{{ marks[level(n)] }} {{ $t(`nodes.state.${n.state}`) }}</b><small>{{ stateDetails(n) }}</small></td>
          <template v-if="n.status">
            <td :class="{ warn: diskLow(n.status) }" data-testid="status-disk" :data-low="diskLow(n.status)">
              {{ $t('nodes.free', { free: octets(n.status.disk_free), total: octets(n.status.disk_total) }) }}
            </td>
            <td :class="{ warn: n.status.power?.on_battery || n.status.power?.known === false }">{{ power(n.status) }}</td>
            <td>
              {{ $t('nodes.load', { c: n.status.consoles, p: n.status.phones, k: n.status.calls }) }}
              <small v-if="maintains()">{{ program(n.status) }}</small>
            </td>
          </template>
          <td v-else colspan="3"></td>
        </tr>
      </tbody>
    </table>
    <p v-if="list.filter((n) => n.state !== 'removed').length === 1" class="dim">{{ $t('nodes.single') }}</p>
  </section>
</template>

<style scoped>small { display: block; color: var(--dim); }</style>
