<script setup lang="ts">
import { computed } from 'vue'
import { meantOf as recipientCount } from '../delivery/delivery'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import DeliverySummary from '../delivery/DeliverySummary.vue'
import { inWords, reachWords } from '../delivery/summary'
import WayLines from '../thin/WayLines.vue'
import type { Summary } from '../wire/types'
import { useFeed } from './feed'
import { words } from './words'

/** The delivery state of a message that this user wrote. Only a `followed` one asks for its way. */
const props = defineProps<{ summary?: Summary; followed?: boolean }>()
/** The server's advice is left out, because it is meant for dispatchers. */
const unreached = computed(() => props.summary?.unreached.map((x) =>
  ({ ...inWords(x), advice: x.reason === 'no_members' ? words.value.write.desk_may_read : '' })))
const arrived = computed(() => !!(props.summary?.people.delivered || props.summary?.people.confirmed))
/** Names wait behind a button, or they would push the text off a small screen. The only cause of a failure shows. */
const folded = computed(() =>
  (!arrived.value && unreached.value?.length === 1 ? [] : unreached.value?.map((who) => who.key)))
const sitesMissing = computed(() =>
  !!props.summary && recipientCount(props.summary.sites) > (props.summary.sites.delivered ?? 0))
/** While another site lacks it, the counts of people would show a green tick for the few who are here. */
const onlyHere = computed(() => {
  const { awaited = [], unreached: sites = [] } = props.summary ?? {}
  const names = [...sites.filter((x) => x.site), ...awaited.filter((s) => !s.arrived)].map((s) => s.name).filter(Boolean)
  const onlyFiles = awaited.filter((s) => s.lacks_files).length === names.length && names.length > 0
  return onlyFiles ? words.value.write.no_files(names) : words.value.write.only_here(useFeed().site.name, names)
})
const obstacles = computed(() => [...new Set(props.summary?.unreached.filter((x) => x.site).map((x) => inWords(x).reason))])
const postponed = computed(() => props.summary?.awaited?.filter((s) => s.postponed).map((s) => s.name).join('、'))
</script>

<template>
  <div class="marks" data-testid="sent-marks">
    <small v-if="!summary" class="dim" data-testid="only-accepted">{{ words.write.accepted }}</small>
    <template v-else-if="sitesMissing">
      <b class="warn" data-testid="only-here">{{ onlyHere }}</b>
      <small v-for="why in obstacles" :key="why" class="bad">{{ why }}</small>
      <WayLines v-if="followed" :of="summary.id" />
      <small v-else-if="postponed">{{ reachWords.postponed }}{{ postponed }}</small>
    </template>
    <template v-else>
      <DeliveryMark v-if="!arrived && !summary.people.sent" state="sent" />
      <DeliverySummary
        :tally="summary.people" :unreached="unreached" :named-above="folded"
        :needs-confirmation="summary.needs_confirmation"
      />
      <div v-if="recipientCount(summary.sites)" class="marks">
        <small>{{ reachWords.sites }}</small><DeliverySummary :tally="summary.sites" />
      </div>
    </template>
  </div>
</template>
