<script setup lang="ts">
import { computed, ref } from 'vue'
import PersonName from '../people/PersonName.vue'
import { inBook } from '../record/find'
import { nameWithSite } from '../sites/person'
import CallListDialog from '../warnings/CallListDialog.vue'
import type { Num } from '../wire/types'
import { useLeftOut } from './leftout'

/** Names the people who were meant for a temporary group but aren't in it. */
const leftOut = useLeftOut()
const units = computed(() => [...new Set(leftOut.unseen.flatMap((group) => group.units))])
const name = computed(() => [...new Set(leftOut.unseen.map((group) => group.name))].join('、'))
const toCall = ref<Num[]>()
function dismiss(): void { for (const group of leftOut.unseen) group.seen = true }
</script>

<template>
  <p v-if="units.length" class="row noprint" role="alert" data-testid="left-out">
    <span class="grow scroll">
      <b>{{ $t('temporary.left_out', { n: units.length, name }) }}</b>
      <PersonName v-for="unit in units" :key="unit" class="chip" :unit="unit" :name="nameWithSite(unit)" />
    </span>
    <button v-if="units.some(inBook)" class="small primary" @click="toCall = units.filter(inBook)">
      {{ $t('map.area.call') }}
    </button>
    <button class="small" @click="dismiss">{{ $t('temporary.dealt_with') }}</button>
  </p>
  <CallListDialog v-if="toCall" :units="toCall" @close="toCall = undefined" />
</template>

<style scoped>
p { margin: 0; padding: .3rem .8rem; background: var(--bad-bg); border-left: .5rem solid var(--bad); }
.scroll { max-height: 3.2rem; }
</style>
