<script setup lang="ts">
import { computed } from 'vue'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { useSession } from '../session/store'
import { stamp } from '../ui/time'
import type { Notice, NoticeInfo } from '../wire/types'
import { stateOfOutlet, stateOfSite } from './delivery'
import { percent } from './division'
import { useReading } from './reading'
import { failureOf, meansOf, word } from './words'

/** Which sites have a notice, and how it left by announcements and outlets. */
const props = defineProps<{ notice: Notice }>()
const session = useSession()
const { value: info, failed } = useReading<NoticeInfo>(() => `/notices/${props.notice.id}`)
/** A township's row shows all its work, also for the people whom our own row counts. */
const sites = computed(() => info.value?.sites?.map((s) => {
  const { twins } = s
  if (!twins || s.site === session.site?.number) return s
  const { listed, delivered, confirmed, to_call: toCall, overdue } = twins
  return { ...s, listed: s.listed + listed, delivered: s.delivered + delivered, confirmed: s.confirmed + confirmed,
    to_call: s.to_call + toCall, overdue: s.overdue + overdue }
}))
const warnedFromHere = (site: number) => info.value?.overlap?.below?.find((x) => x.site === site)?.people
</script>

<template>
  <div class="scroll col" tabindex="0">
    <p v-if="failed" class="bad" role="alert">{{ failed }}</p>
    <table>
      <thead>
        <tr>
          <th>{{ $t('nav.sites') }}</th><th>{{ $t('warnings.site_got') }}</th><th>{{ $t('warnings.step.delivered') }}</th>
          <th>{{ $t('warnings.step.confirmed') }}</th><th>{{ $t('warnings.state.to_call') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="s in info?.silent" :key="`silent-${s.site}`">
          <td>{{ s.name }}</td>
          <td colspan="4"><DeliveryMark :state="stateOfSite(s)" :reason="s.reason && word('unreached', s.reason)" /></td>
        </tr>
        <tr v-for="s in sites" :key="s.site">
          <td>{{ s.name }}</td><td>{{ stamp(s.came) }}</td>
          <td v-if="warnedFromHere(s.site)">
            {{ s.delivered }}/{{ s.listed }} <b>{{ $t('warnings.from_here', { n: warnedFromHere(s.site) }) }}</b>
          </td>
          <td v-else>{{ percent(s) }}% <small class="dim">{{ s.delivered }}/{{ s.listed }}</small></td>
          <td>{{ s.confirmed }}</td><td>{{ s.to_call }} <b v-if="s.overdue" class="bad">{{ $t('warnings.overdue', { n: s.overdue }) }}</b></td>
        </tr>
      </tbody>
    </table>
    <h3>{{ $t('warnings.outlets') }}</h3>
    <p v-for="o in info?.outlets" :key="o.means + o.via">
      {{ stamp(o.ended ?? o.began) }} {{ meansOf(o) }}
      <DeliveryMark :state="stateOfOutlet(o)" :reason="stateOfOutlet(o) === 'unreachable' ? failureOf(o) : ''" />
    </p>
    <p v-if="info && !info.outlets?.length" class="dim">{{ $t('warnings.no_outlets') }}</p>
  </div>
</template>

<style scoped>p { margin: 0; }</style>
