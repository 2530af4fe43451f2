<script setup lang="ts">
import { computed } from 'vue'
import BoxItem from './BoxItem.vue'
import { useOutbox } from './outbox/store'
import { words } from './words'

/** The outbox: first the items that are stuck, then those that will be sent automatically. */
const emit = defineEmits<{ close: [] }>()
const outbox = useOutbox()
const stuck = computed(() => outbox.written.filter(outbox.stays))
const pending = computed(() => outbox.written.filter((i) => !outbox.stays(i)))
</script>

<template>
  <section class="sheet" role="dialog" :aria-label="words.box.title" data-testid="box">
    <header><b>{{ words.box.title }}</b><button class="x" :aria-label="words.close" @click="emit('close')">✕</button></header>
    <p v-if="!outbox.written.length">{{ words.box.all }}</p>
    <b v-if="stuck.length" class="bad">{{ words.box.stuck(stuck.length) }}</b>
    <BoxItem v-for="i in stuck" :key="i.id" :item="i" />
    <template v-if="pending.length">
      <b>{{ words.box.waits(pending.length) }}</b>
      <BoxItem v-for="i in pending" :key="i.id" :item="i" />
      <p class="dim">{{ words.box.hint }}</p>
    </template>
  </section>
</template>
