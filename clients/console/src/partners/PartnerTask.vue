<script setup lang="ts">
import { computed } from 'vue'
import { useMap } from '../map/store'
import Icon from '../ui/Icon.vue'
import { stamp } from '../ui/time'
import { go } from '../ui/view'
import type { PartnerInfo } from '../wire/types'
import OrderSequel from './OrderSequel.vue'
import LinkChip from './LinkChip.vue'
import { withMark } from './mark'
import { kindsInWords } from './scope'
import { usePartners } from './store'

/** A partner that needs a dispatcher: it has alerts or orders, is cut off, or waits for our word. */
const props = defineProps<{ partner: PartnerInfo }>()
const [partners, map] = [usePartners(), useMap()]
const [MOST_ALERTS, MOST_ORDERS] = [3, 3]
const orders = computed(() => partners.ordersOf(props.partner))
const alerts = computed(() => [...partners.alertsOf(props.partner)].sort((a, b) => Number(!!a.taken) - Number(!!b.taken)))

function open(): void {
  partners.chosenID = props.partner.id
  const isOurs = partners.waiting(props.partner) || partners.ending(props.partner).length
  partners.tab = isOurs || partners.isCutOff(props.partner) ? 'disclosures' : 'received'
  go('partners')
}
</script>

<template>
  <article class="panel col" :class="{ urgent: partner.link?.alerts || orders.length }" data-testid="partner-task">
    <div class="row">
      <Icon name="site" /><b class="grow">{{ $t('tak.of_partner', { name: partner.name }) }}</b>
      <button class="small" @click="open">{{ $t('tasks.handle') }}</button>
    </div>
    <div v-for="(m, i) in orders.slice(0, MOST_ORDERS)" :key="m.id" class="row" role="alert" data-testid="partner-order">
      <span class="grow">
        <b class="bad">{{ withMark(m, m.text) }}</b> <small class="dim">{{ stamp(m.at) }} {{ m.name }}</small>
        <OrderSequel :after="m" :among="partners.urgentTextsOf(partner)" :above="orders.slice(0, i)" />
        <small v-if="partners.list.length > 1" class="warn">{{ ' ' + $t('partners.not_passed_on') }}</small>
      </span>
      <button class="small" @click="partners.putAway(partner, m)">{{ $t('partners.order_seen') }}</button>
    </div>
    <b v-if="orders.length > MOST_ORDERS" class="bad">
      {{ $t('partners.more_news', { n: orders.length - MOST_ORDERS }) }}
    </b>
    <div v-for="w in partners.warningsOf(partner)" :key="w.id" class="row" data-testid="partner-warning">
      <details class="grow">
        <summary><b class="bad">{{ withMark(w, w.title) }}</b> <small class="dim">{{ stamp(w.at) }}</small></summary>
        {{ w.text }}
      </details>
      <button class="small" @click="partners.seen.add(w.id)">{{ $t('partners.order_seen') }}</button>
    </div>
    <div v-for="a in alerts.slice(0, MOST_ALERTS)" :key="a.id" class="row">
      <span class="grow">
        <b class="bad">{{ $t('partners.kind.alerts') }}：{{ withMark(a, a.name) }}</b> {{ a.text }}
        <small class="dim">
          {{ stamp(a.raised) }} · {{ $t(a.taken ? 'partners.taken_there' : 'partners.untaken_there') }}
        </small>
      </span>
      <button v-if="a.point" class="small" @click="map.region = [a.point]">{{ $t('partners.on_map') }}</button>
    </div>
    <b v-if="alerts.length > MOST_ALERTS" class="bad">
      {{ $t('partners.more_alerts', { n: alerts.length - MOST_ALERTS }) }}
    </b>
    <div v-for="a in partners.goneAlertsOf(partner).slice(0, MOST_ALERTS)" :key="a.id" class="row">
      <small class="grow warn">{{ $t('partners.alert_gone', { name: withMark(a, a.name) }) }}</small>
      <button class="small" @click="partners.forget(a.id)">{{ $t('partners.order_seen') }}</button>
    </div>
    <div v-for="kind in partners.goneDangersOf(partner)" :key="kind" class="row">
      <small class="grow warn">{{ $t(`partners.gone.${kind}`) }}</small>
      <button class="small" @click="partners.forgetDangers(partner.id, kind)">{{ $t('partners.order_seen') }}</button>
    </div>
    <small v-for="d in partners.ending(partner)" :key="d.id" class="warn">
      {{ $t('partners.ends_soon', { kinds: kindsInWords(d), at: stamp(d.until) }) }}
    </small>
    <small v-if="partners.isCutOff(partner)"><LinkChip :partner="partner" /> {{ $t('partners.cut_hides') }}</small>
    <small v-if="partners.waiting(partner)" class="warn">
      {{ $t('partners.n_wait', { n: partners.waiting(partner) }) }}
    </small>
    <small v-if="partner.link?.offers" class="warn">
      {{ $t('partners.offers', { list: partner.link.offers.slice(0, 3).join('、') }) }}
    </small>
  </article>
</template>

<style scoped>
article { gap: .15rem; padding: var(--space-2); border-left: .3rem solid var(--wait); overflow-wrap: anywhere; }
.urgent { border-left-color: var(--bad); }
.grow { flex-basis: 0; }
</style>
