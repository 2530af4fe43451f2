<script setup lang="ts">
import { computed, onUnmounted, ref } from 'vue'
import NetworkTree from '../network/NetworkTree.vue'
import SiteReport from '../network/SiteReport.vue'
import { useNetwork } from '../network/store'
import { useSession } from '../session/store'
import ThinLine from '../thin/ThinLine.vue'
import SharedGroups from '../townships/SharedGroups.vue'
import { tree } from './condition'
import EditList from './EditList.vue'
import GapList from './GapList.vue'
import SiteRow from './SiteRow.vue'
import { useSites } from './store'

/** The links to the neighbours, with what those below report of themselves. The tree has the other sites. */
const sites = useSites()
const session = useSession()
const network = useNetwork()
const open = ref<number>()
const thinLine = ref<InstanceType<typeof ThinLine>>()
const rows = computed(() => tree(sites.list))
const below = computed(() => new Map(network.tree?.sites.filter((s) => s.below).map((s) => [s.site, s])))
onUnmounted(sites.follow())
onUnmounted(network.follow())
</script>

<template>
  <section class="panel col">
    <h2>{{ $t('sites.title') }}</h2>
    <p v-if="sites.failed || network.failed" class="warn">{{ $t('health.failed') }}</p>
    <ThinLine v-if="session.has('talk_anywhere')" ref="thinLine" />
    <GapList /><EditList />
    <div v-if="rows.length" class="net">
      <div class="own">
        <div class="box">
          <small>{{ $t('sites.own') }}</small><b>{{ session.site?.name }}</b>
          <small class="num">
            {{ $t('sites.number', { n: session.site?.number ?? '' }) }}<template v-if="session.site?.code"> · {{ session.site.code }}</template>
          </small>
        </div>
      </div>
      <div class="rows">
        <SiteRow
          v-for="{ site, depth } in rows" :key="site.site" :site="site" :depth="depth" :open="open === site.site"
          :line="thinLine?.line" @toggle="open = open === site.site ? undefined : site.site"
        >
          <SiteReport v-if="below.has(site.site)" class="report" :site="below.get(site.site)!" />
          <div v-if="open === site.site && site.state !== 'expelled' && session.has('admin_objects')" class="settings col">
            <h3>{{ $t('townships.share_one') }}</h3>
            <SharedGroups :site="site.site" />
          </div>
        </SiteRow>
      </div>
    </div>
    <p v-else-if="sites.loaded" class="dim">{{ $t('sites.how') }}</p>
    <NetworkTree />
  </section>
</template>

<style scoped>
.net { display: grid; grid-template-columns: 13rem 1fr; }
.own { border-right: .25rem solid var(--accent); padding-right: .6rem; }
.box {
  position: sticky; top: 0; display: grid; gap: .1rem; border: 2px solid var(--accent); border-radius: .5rem; background: var(--raised); padding: .5rem .6rem;
  overflow-wrap: anywhere;
}
.box b { font-size: 1.1rem; } .box small { color: var(--dim); }
.rows { min-width: 0; } .report { grid-column: 2; padding-left: 1rem; }
.settings { grid-column: 1 / -1; background: var(--well); border-radius: .4rem; padding: .4rem .6rem; margin-top: .3rem; }
</style>
