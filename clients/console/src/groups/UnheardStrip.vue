<script setup lang="ts">
import { useFloor } from '../floor/store'
import { useRecord } from '../record/store'
import UnheardMark from './UnheardMark.vue'

/** Names the unheard radios on pages that don't show the groups' cards. */
const [floor, record] = [useFloor(), useRecord()]
</script>

<template>
  <UnheardMark v-for="[talk, state] in floor.states" :key="talk" :of="state" class="line noprint">
    {{ record.nameOf(Number(talk)) }} ·
  </UnheardMark>
</template>

<style scoped>
.line { padding: .2rem .8rem; font-size: 1rem; background: var(--wait-bg); }
</style>
