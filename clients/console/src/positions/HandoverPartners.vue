<script setup lang="ts">
import { computed } from 'vue'
import { useDuty } from '../duty/store'
import { withMark } from '../partners/mark'
import { standingOrders } from '../partners/orders'
import OrderSequel from '../partners/OrderSequel.vue'
import { kindsInWords, stageOf } from '../partners/scope'
import { usePartners } from '../partners/store'
import { useRecord } from '../record/store'
import { now, stamp } from '../ui/time'
import HandoverPart from './HandoverPart.vue'

/** The hand-over's partners: what is disclosed to each, and what is open at its site. */
const [partners, record, duty] = [usePartners(), useRecord(), useDuty()]
const rows = computed(() => partners.list.map((p) => ({
  name: p.name, cut: partners.isCutOff(p), offers: p.link?.offers, alerts: partners.alertsOf(p),
  texts: partners.urgentTextsOf(p), orders: standingOrders(partners.urgentTextsOf(p), now.value),
  warnings: partners.places.find((x) => x.partner === p.id)?.warnings ?? [],
  disclosures: partners.disclosuresOf(p).filter((d) => ['waits', 'in_force'].includes(stageOf(d, now.value))),
})).filter((p) => p.cut || [p.offers, p.alerts, p.orders, p.warnings, p.disclosures].some((list) => list?.length)))
</script>

<template>
  <HandoverPart
    v-if="rows.length" v-slot="{ row: p }" icon="patch" :rows="rows" none=""
    :title="`${$t('nav.partners')} ${rows.length}`" data-testid="handover-partners"
  >
    <b>{{ p.name }}</b>
    <ul>
      <li v-if="p.cut" class="bad">{{ $t('partners.cut_hides') }}</li>
      <li v-for="m in p.orders" :key="m.id" class="bad">
        {{ stamp(m.at) }} {{ withMark(m, m.text) }} <OrderSequel :after="m" :among="p.texts" :above="[]" />
      </li>
      <li v-for="a in p.alerts" :key="a.id" class="bad">
        {{ stamp(a.raised) }} {{ $t('partners.kind.alerts') }}：{{ withMark(a, a.name) }} {{ a.text }}
        · {{ $t(a.taken ? 'partners.taken_there' : 'partners.untaken_there') }}
      </li>
      <li v-for="w in p.warnings" :key="w.id">{{ stamp(w.at) }} {{ withMark(w, w.title) }}</li>
      <li v-if="p.offers" class="warn">{{ $t('partners.offers', { list: p.offers.join('、') }) }}</li>
      <li v-for="d in p.disclosures" :key="d.id">
        {{ kindsInWords(d) }} {{ d.groups?.map(record.nameOf).join('、') }}
        {{ duty.open.find((x) => x.id === d.incident)?.title }}
        {{ d.area && $t('partners.area_of', { n: d.area.length }) }}
        · {{ $t('partners.handover_until', { at: stamp(d.until) }) }}
        <b v-if="!d.approved" class="warn">{{ $t('partners.stage.waits') }}</b>
      </li>
    </ul>
  </HandoverPart>
</template>
