<script setup lang="ts">
import { computed } from 'vue'
import BoxItem from './BoxItem.vue'
import { useOutbox } from './outbox/store'
import { words } from './words'

const emit = defineEmits<{ close: [] }>()
const outbox = useOutbox()
const staying = computed(() => outbox.written.filter(outbox.stays))
const going = computed(() => outbox.written.filter((i) => !outbox.stays(i)))
</script>

<template>
  <section class="sheet" role="dialog" :aria-label="words.box.title" data-testid="box">
    <header><b>{{ words.box.title }}</b><button class="x" :aria-label="words.close" @click="emit('close')">✕</button></header>
    <p v-if="!outbox.written.length">{{ words.box.all }}</p>
    <b v-if="staying.length" class="bad">{{ words.box.stuck(staying.length) }}</b>
    <BoxItem v-for="i in staying" :key="i.id" :item="i" />
    <template v-if="going.length">
      <b>{{ words.box.waits(going.length) }}</b>
      <BoxItem v-for="i in going" :key="i.id" :item="i" />
      <p class="dim">{{ words.box.hint }}</p>
    </template>
  </section>
</template>
