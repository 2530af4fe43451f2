<script setup lang="ts">
import { reachWords } from '../delivery/summary'
import { marked } from '../plans/marked'
import { clock } from '../ui/time'
import { useOpenOrders } from './unrecorded'

/**
 * Warns of orders that were lost because their node failed before recording them. The dispatcher dismisses
 * each.
 */
const orders = useOpenOrders()
</script>

<template>
  <p v-for="r in orders.lost" :key="r.id" class="row" role="alert" data-testid="order-lost">
    <b class="grow">{{ marked(r, reachWords.order.lost(clock(r.start), r.order ?? '')) }}</b>
    <button class="small" @click="orders.dismiss(r.id)">{{ $t('notice.do_seen') }}</button>
  </p>
</template>

<style scoped>
p { margin: 0; padding: .3rem .8rem; background: var(--bad-bg); border-left: .5rem solid var(--bad); }
</style>
