<script setup lang="ts">
import HeadCount from './HeadCount.vue'
import { useInbox } from './inbox'
import OrderList from './OrderList.vue'
import { words } from './words'

/** The sheet of the user's standing orders. */
const emit = defineEmits<{ close: [] }>()
const inbox = useInbox()
</script>

<template>
  <section class="sheet" role="dialog" :aria-label="words.urgent.order" data-testid="orders">
    <header>
      <b>{{ words.urgent[inbox.standing.length ? 'order_stands' : 'no_order'] }}</b>
      <button class="x" :aria-label="words.close" @click="emit('close')">✕</button>
    </header>
    <OrderList v-slot="{ order }" :orders="inbox.standing"><HeadCount :order="order.id" /></OrderList>
  </section>
</template>
