<script setup lang="ts">
import { computed } from 'vue'
import { maintains } from '../health/address'
import { useSession } from '../session/store'
import type { SiteState } from '../wire/types'

/** Warns of rivals: other incarnations of that site, or of ours, that run at the same time. */
const props = defineProps<{ site: SiteState }>()
const session = useSession()
const rivals = computed(() => props.site.rivals?.map((r) => (r.address ? `${r.incarnation} (${r.address})` : r.incarnation)).join('、'))
</script>

<template>
  <p v-if="rivals && maintains()" class="rivals" :data-testid="`site-${site.site}-rivals`">
    <b class="bad">✖ {{ $t('lineage.rivals', { followed: site.incarnation, rivals }) }}</b>
    {{ $t('lineage.decide', { site: site.site }) }}
  </p>
  <p v-if="site.our_rivals?.length && maintains()" class="rivals">
    <b class="bad">✖ {{ $t('lineage.our_rivals', { rivals: site.our_rivals.join('、') }) }}</b> {{ $t('lineage.decide', { site: session.site?.number }) }}
  </p>
</template>

<style scoped>.rivals { grid-column: 2; margin: .2rem .7rem; }</style>
