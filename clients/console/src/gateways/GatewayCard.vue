<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import Icon from '../ui/Icon.vue'
import { marks } from '../ui/level'
import { now, span, stamp } from '../ui/time'
import type { GatewayChannel, GatewayState } from '../wire/types'
import { bad, level } from './condition'
import FaultCause from './FaultCause.vue'
import StationTable from './StationTable.vue'
import { adviceOf, faultName } from './why'

/** The server puts this before the reason for which a message couldn't leave. */
const SEND_ERROR_PREFIX = 'a message: '

const props = defineProps<{ gateway: GatewayState }>()
const record = useRecord()
const session = useSession()
const { t, te } = useI18n()
const g = computed(() => props.gateway)
const severity = computed(() => level(g.value))
const unusableCounts = computed(() => bad(g.value))
const multiNode = computed(() => (session.site?.nodes?.length ?? 0) > 1)
/** The translation of a server's word, or the word itself: devices report more than this page knows. */
const translate = (section: string, name: string) => (te(`gateways.${section}.${name}`) ? t(`gateways.${section}.${name}`) : name.replaceAll('_', ' '))
/** The advice for a fault. Some kinds of gateway have their own. */
const adviceKey = computed(() => {
  const own = `${g.value.kind}_${g.value.fault}`
  return te(`gateways.todo.${own}`) ? own : adviceOf(g.value.kind, g.value.fault!)
})
/** The details that the gateway reports. A send error is left out if the fault above already shows it. */
const facts = computed(() => g.value.facts.filter((f) => f.value !== SEND_ERROR_PREFIX + g.value.why)
  .map(({ name, value }) => ({ name, value: name === 'can' ? verbsIn(value) : value })))
const sendErrorIn = (value: string) =>
  (value.startsWith(SEND_ERROR_PREFIX) ? value.slice(SEND_ERROR_PREFIX.length) : '')
const verbsIn = (can: string) => can.split(' ').map((v) => (te(`radios.verb.${v}`) ? t(`radios.verb.${v}`) : v)).join(' · ')
/** A long fact gets a row of its own, so that a telephone number isn't broken. */
const wide = (value: string) => value.length > 16
const stateText = computed(() => {
  if (g.value.fault) return faultName(g.value.fault)
  if (level(g.value) === 'dim') return t(g.value.idle ? 'gateways.idle' : 'gateways.untried')
  return g.value.up ? t('gateways.up') : t('gateways.down')
})
/** Why the speech that a channel receives isn't passed on. */
function closedReason(c: GatewayChannel) {
  if (te(`cause.${c.closed}`)) return t(`cause.${c.closed}`)
  return te(`end.${c.closed}`) ? t(`end.${c.closed}`) : c.closed
}
function idleText(c: GatewayChannel): string {
  if (!c.up) return t('gateways.no_speech')
  return c.last ? t('gateways.last', { at: stamp(c.last) }) : t('gateways.silent')
}
</script>

<template>
  <article class="panel gateway" :class="severity" :data-testid="`gateway-${g.name}`" :data-up="g.up" :data-fault="g.fault">
    <header>
      <b class="name ellipsis">{{ g.name }}</b><span class="chip">{{ translate('kind', g.kind) }}</span>
      <span v-if="g.bars >= 0" class="bars" role="img" :title="g.signal" :aria-label="$t('gateways.bars', { n: g.bars })">
        <i v-for="i in 5" :key="i" :class="{ on: i <= g.bars }" :style="{ height: `${i * 20}%` }"></i>
      </span>
      <b class="state" :class="severity">
        {{ marks[severity] }} {{ stateText }}<template v-if="g.since">&nbsp;{{ span(now - g.since) }}</template>
      </b>
    </header>
    <div v-if="g.fault" class="why">
      <b v-if="$te(`gateways.todo.${adviceKey}`)">{{ $t(`gateways.todo.${adviceKey}`) }}</b>
      <FaultCause v-if="g.why || !$te(`gateways.todo.${adviceKey}`)" :message="g.why || g.fault" />
    </div>
    <p class="where">
      <span class="dim">{{ $t('gateways.port') }}</span> <b class="num">{{ g.port || '–' }}</b>
      <template v-if="multiNode || g.fault === 'node_gone'"> · {{ g.node }}</template>
      <template v-if="g.device"> · {{ g.device }}</template>
      <template v-if="g.signal"> · {{ $t('gateways.signal') }} {{ g.signal }}</template>
    </p>
    <section v-for="c in g.channels" :key="c.name" class="channel" :class="{ heard: c.heard, sends: c.sends }" :data-testid="`channel-${c.name}`">
      <p>
        <b>{{ c.name }}</b> <span class="num">{{ c.unit
          || '' }}</span> <span class="dim">→</span> <span v-for="n in c.groups" :key="n" class="chip" :class="{ on: c.group === n }">
          {{ record.nameOf(n) }}<Icon v-if="record.patchOf(n)" name="patch" />
        </span>
      </p>
      <p v-if="c.heard">
        <Icon name="speak" /> <b>{{ c.heard }}</b> <span class="dim">{{ $t('calls.unverified') }}</span> <span
          v-if="c.closed"
          class="bad"
        >{{ $t('gateways.not_heard', { why: closedReason(c) }) }}</span>
      </p>
      <p v-else-if="c.sends"><Icon name="mic" /> {{ $t('gateways.sends', { name: c.sends }) }}</p>
      <p v-else class="dim">{{ idleText(c) }}</p>
      <p v-if="c.own_kind" class="warn">▲ {{ $t('gateways.own_kind') }}</p>
      <p v-if="c.failed || c.refused" class="dim">{{ $t('gateways.counts', { failed: c.failed, refused: c.refused }) }}</p>
    </section>
    <StationTable v-if="g.stations?.length" :stations="g.stations" />
    <dl v-if="facts.length">
      <template v-for="f in facts" :key="f.name">
        <dt :class="{ wide: wide(f.value) }">{{ translate('fact', f.name) }}</dt>
        <dd :class="{ wide: wide(f.value) }">
          <FaultCause v-if="sendErrorIn(f.value)" :message="sendErrorIn(f.value)" />
          <template v-else>{{ f.value }}</template>
        </dd>
      </template>
    </dl>
    <p v-if="unusableCounts.length" class="dim" data-testid="gateway-bad">
      {{ $t('gateways.bad') }} {{ unusableCounts.map((b) => `${translate('reason', b.reason)} ${b.n}`).join(' · ') }}
    </p>
  </article>
</template>

<style scoped>
.gateway { border-left: .35rem solid var(--talk); display: grid; gap: .35rem; align-content: start; }
.gateway.warn { border-left-color: var(--wait); color: inherit; } .gateway.bad { border-left-color: var(--bad); color: inherit; }
.gateway.good { color: inherit; } p { margin: 0; }
header { display: flex; gap: .6rem; align-items: center; } .name { font-size: 1.25rem; } .state { margin-left: auto; white-space: nowrap; }
.bars { display: inline-flex; gap: 2px; align-items: flex-end; height: 1.2rem; } .bars i { width: .28rem; background: var(--line); }
.bars i.on { background: var(--text); }
.why { background: var(--bad-bg); border-radius: .3rem; padding: .3rem .6rem; } .warn .why { background: var(--wait-bg); }
.why .cause { font-size: var(--type-small); color: var(--dim); } .where { font-size: .95rem; overflow-wrap: anywhere; }
.channel { background: var(--well); border-radius: .4rem; padding: .35rem .6rem; display: grid; gap: .15rem; } .channel.heard { background: var(--talk-bg); }
.channel.sends { background: var(--on); }
dl { display: grid; grid-template-columns: auto 1fr auto 1fr; gap: .1rem .7rem; margin: 0; font-size: .95rem; } dt { color: var(--dim); }
dd { margin: 0; overflow-wrap: anywhere; }
dt.wide { grid-column: 1; } dd.wide { grid-column: 2 / -1; }
</style>
