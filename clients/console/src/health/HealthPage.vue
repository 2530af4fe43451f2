<script setup lang="ts">
import { onMounted, ref, watch } from 'vue'
import GatewayList from '../gateways/GatewayList.vue'
import NodeTable from '../nodes/NodeTable.vue'
import { useSession } from '../session/store'
import SiteList from '../sites/SiteList.vue'
import { view } from '../ui/view'
import ProblemList from './ProblemList.vue'

/** The system's health: first what is wrong, then the state of each part. */
const session = useSession()
const page = ref<HTMLElement>()
/** The sections above still grow while they load, so the addressed one is put into view for this long. */
const SETTLE_MS = 1500
function reveal(): void {
  const [part, began] = [view.value, Date.now()]
  const tick = setInterval(() => {
    if (Date.now() - began > SETTLE_MS || view.value !== part) clearInterval(tick)
    else page.value?.querySelector(`[data-part="${CSS.escape(part)}"]`)?.scrollIntoView()
  }, 100)
}
onMounted(reveal)
watch(view, reveal)
</script>

<template>
  <div ref="page" class="page scroll health" tabindex="0" data-testid="health-page">
    <ProblemList data-part="problems" />
    <template v-if="session.has('see_status')">
      <SiteList data-part="sites" />
      <GatewayList data-part="gateways" />
      <NodeTable data-part="nodes" />
    </template>
  </div>
</template>

<style scoped>
.health > :deep(section) { flex: none; }
.health :deep(summary) { cursor: pointer; } .health :deep(th) { position: static; }
</style>
