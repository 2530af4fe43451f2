<script setup lang="ts">
import { computed } from 'vue'
import { useCalls } from '../calls/store'
import { seesHealth, showHealth } from '../health/address'
import ThreadView from '../messages/ThreadView.vue'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { go } from '../ui/view'
import { useVideo } from '../video/store'
import type { Num } from '../wire/types'

/** Another site's duty room, and the ways to reach it over our own links. */
const props = defineProps<{ number: Num }>()
const [calls, record, video] = [useCalls(), useRecord(), useVideo()]
const site = computed(() => siteOf(props.number))
function watchCameras(): void {
  video.asked = [...video.asked.filter((n) => n !== site.value), site.value]
  go('video')
}
</script>

<template>
  <h2>{{ record.nameOf(number) }} <span class="num">{{ number }}</span></h2>
  <div class="row">
    <button class="primary" data-testid="card-call" @click="attempt(() => calls.place({ to: number }))">
      <Icon name="phone" /> {{ $t('people.call') }}
    </button>
    <button data-testid="card-watch" @click="watchCameras"><Icon name="camera" /> {{ $t('card.watch') }}</button>
    <button v-if="seesHealth()" @click="showHealth('sites')">{{ $t('card.links') }}</button>
  </div>
  <ThreadView :number="number" untitled />
</template>

<style scoped>h2 { padding-right: 2rem; }</style>
