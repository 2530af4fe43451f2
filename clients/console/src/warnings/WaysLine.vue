<script setup lang="ts">
import { computed, onUnmounted, ref } from 'vue'
import { ordered } from '../gateways/condition'
import GatewayCard from '../gateways/GatewayCard.vue'
import { useGateways } from '../gateways/store'
import { useLink } from '../session/link'
import { marks } from '../ui/level'
import Modal from '../ui/Modal.vue'
import { isIntake, isOutlet, verdict } from './ways'

/** Shows whether the gateways that receive and publish warnings work. A click opens the details. */
const gateways = useGateways()
const link = useLink()
const open = ref(false)
onUnmounted(gateways.follow())
const state = computed(() => verdict(gateways.list, gateways.failed || !link.up))
const sides = computed(() => ({ intakes: ordered(gateways.list.filter(isIntake)), outlets: ordered(gateways.list.filter(isOutlet)) }))
</script>

<template>
  <button v-if="gateways.loaded || gateways.failed" class="verdict" :class="state.level" data-testid="warning-ways" @click="open = true">
    <span><b>{{ marks[state.level] }}</b> {{ $t(`warnings.ways.${state.id}`, { names: state.names }) }}</span>
  </button>
  <Modal v-if="open" wide :title="$t('warnings.ways.title')" @close="open = false">
    <p>{{ $t('warnings.ways.not_safe') }}</p>
    <div class="sides">
      <section v-for="(list, side) in sides" :key="side" class="col">
        <h3>{{ $t(`warnings.ways.${side}`) }}</h3>
        <GatewayCard v-for="g in list" :key="g.node + g.name" :gateway="g" />
        <p v-if="!list.length" class="warn">{{ $t(`warnings.ways.no_${side}`) }}</p>
      </section>
    </div>
  </Modal>
</template>

<style scoped>
.verdict { flex: none; padding: .3rem .6rem; font-size: .92rem; text-align: left; white-space: normal; }
.sides { display: grid; grid-template-columns: repeat(auto-fit, minmax(20rem, 1fr)); gap: 1rem; }
</style>
