<script setup lang="ts">
import { computed, watch } from 'vue'
import { useCalls } from '../calls/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import type { Num } from '../wire/types'
import { usePeople } from './store'

/**
 * Calls a unit. A phone's page takes no calls, so its user's mobile numbers are offered instead.
 * onMobile: the unit is known to use that page, even if it is offline now. real: the call is about no exercise.
 */
const props = defineProps<{ unit: Num; small?: boolean; onMobile?: boolean; real?: boolean }>()
const [calls, people, session] = [useCalls(), usePeople(), useSession()]
const onlyMobile = computed(() => !people.rings(props.unit) && (props.onMobile || people.onMobile(props.unit)))
const mobiles = computed(() => people.contacts.get(props.unit)?.mobiles ?? [])
// Without the right to read the address book there is no number to offer.
watch(onlyMobile, (on) => { if (on) void people.loadOne(props.unit).catch(() => undefined) }, { immediate: true })
</script>

<template>
  <span class="call" :data-testid="`reach-${unit}`">
    <button v-if="!onlyMobile" :class="{ small }" @click="attempt(() => calls.place({ to: unit, real }))"><slot></slot></button>
    <template v-else>
      <small>{{ $t(mobiles.length ? 'people.mobile_only' : 'people.mobile_unknown') }}</small>
      <template v-if="session.has('dial_out')">
        <button
          v-for="m in mobiles" :key="m" :class="{ small }" :title="$t('people.mobile', { number: m })"
          @click="attempt(() => calls.place({ digits: m, real }))"
        >
          <Icon name="phone" /> {{ m }}
        </button>
      </template>
      <b v-else>{{ mobiles.join('、') }}</b>
    </template>
  </span>
</template>

<style scoped>
.call { display: inline-flex; gap: .3rem; align-items: center; flex: none; } small { max-width: 8.5em; line-height: 1.15; }
</style>
