<script setup lang="ts">
import { computed, onUnmounted } from 'vue'
import { useSession } from '../session/store'
import type { Unshowable } from './older'
import { isBelow, mayNotShow } from './older'
import { useSites } from './store'

/** Warns, before sending, of sites whose older release may not display `what`. Without `to`: all sites below ours. */
const props = defineProps<{ what: Unshowable; to?: number[] }>()
const sites = useSites()
const session = useSession()
onUnmounted(sites.follow())
const names = computed(() => mayNotShow(sites.list, props.what)
  .filter((s) => (props.to ? props.to.includes(s.site) : isBelow(s, session.site?.number ?? -1, sites.list)))
  .map((s) => s.name).join('、'))
</script>

<template>
  <p v-if="names" class="warn older" role="status" data-testid="older-sites">▲ {{ $t(`lineage.before.${what}`, { names }) }}</p>
</template>

<style scoped>.older { margin: .2rem 0; }</style>
