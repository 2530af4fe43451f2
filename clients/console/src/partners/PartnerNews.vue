<script setup lang="ts">
import { computed } from 'vue'
import { useMap } from '../map/store'
import { disclosedText } from '../messages/own'
import { stamp } from '../ui/time'
import type { PartnerInfo } from '../wire/types'
import OrderSequel from './OrderSequel.vue'
import LinkChip from './LinkChip.vue'
import { withMark } from './mark'
import { usePartners } from './store'

/** What a partner's open row shows: its orders, warnings and alerts. */
const props = defineProps<{ partner: PartnerInfo }>()
const [partners, map] = [usePartners(), useMap()]
const [MOST_ALERTS, MOST_ORDERS] = [3, 3]
const orders = computed(() => partners.ordersOf(props.partner))
const alerts = computed(() => [...partners.alertsOf(props.partner)].sort((a, b) => Number(!!a.taken) - Number(!!b.taken)))
</script>

<template>
  <div class="col">
    <div v-for="(m, i) in orders.slice(0, MOST_ORDERS)" :key="m.id" class="row" data-testid="partner-order">
      <span class="grow">
        <b>{{ withMark(m, disclosedText(m)) }}</b> <small class="dim">{{ stamp(m.at) }} {{ m.name }}</small>
        <OrderSequel :after="m" :among="partners.urgentTextsOf(partner)" :above="orders.slice(0, i)" />
        <small v-if="partners.list.length > 1" class="warn">{{ ' ' + $t('partners.not_passed_on') }}</small>
      </span>
      <button class="small" @click="partners.putAway(partner, m)">{{ $t('queue.confirm') }}</button>
    </div>
    <b v-if="orders.length > MOST_ORDERS" class="warn">
      {{ $t('partners.more_news', { n: orders.length - MOST_ORDERS }) }}
    </b>
    <div v-for="w in partners.warningsOf(partner)" :key="w.id" class="row" data-testid="partner-warning">
      <details class="grow">
        <summary><b>{{ withMark(w, w.title) }}</b> <small class="dim">{{ stamp(w.at) }}</small></summary>
        {{ w.text }}
      </details>
      <button class="small" @click="partners.seen.add(w.id)">{{ $t('queue.confirm') }}</button>
    </div>
    <div v-for="a in alerts.slice(0, MOST_ALERTS)" :key="a.id" class="row">
      <span class="grow">
        <b :class="{ bad: !a.taken }">{{ $t('partners.kind.alerts') }}：{{ withMark(a, a.name) }}</b> {{ a.text }}
        <small class="dim">
          {{ stamp(a.raised) }} · {{ $t(a.taken ? 'partners.taken_there' : 'partners.untaken_there') }}
        </small>
      </span>
      <button v-if="a.point" class="small" @click="map.region = [a.point]">{{ $t('partners.on_map') }}</button>
    </div>
    <b v-if="alerts.length > MOST_ALERTS" class="warn">
      {{ $t('partners.more_alerts', { n: alerts.length - MOST_ALERTS }) }}
    </b>
    <div v-for="a in partners.goneAlertsOf(partner).slice(0, MOST_ALERTS)" :key="a.id" class="row">
      <small class="grow warn">{{ $t('partners.alert_gone', { name: withMark(a, a.name) }) }}</small>
      <button class="small" @click="partners.forget(a.id)">{{ $t('queue.close') }}</button>
    </div>
    <div v-for="kind in partners.goneDangersOf(partner)" :key="kind" class="row">
      <small class="grow warn">{{ $t(`partners.gone.${kind}`) }}</small>
      <button class="small" @click="partners.forgetDangers(partner.id, kind)">{{ $t('queue.close') }}</button>
    </div>
    <small v-if="partners.isCutOff(partner)"><LinkChip :partner="partner" /> {{ $t('partners.cut_hides') }}</small>
  </div>
</template>

<style scoped>
.col { gap: .15rem; overflow-wrap: anywhere; }
.grow { flex-basis: 0; }
</style>
