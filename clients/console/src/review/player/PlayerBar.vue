<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import DateField from '../../ui/DateField.vue'
import Icon from '../../ui/Icon.vue'
import { fromField } from '../../ui/time'
import type { TimelineOverview } from '../../wire/types'
import { fullMoment, moment } from '../words'
import type { Player } from './player'
import { SPEEDS } from './player'

/** The player's controls, and the time bar with the marks. */
const props = defineProps<{ player: Player; overview: TimelineOverview }>()
const { at, playing, options, rate } = props.player
const second = computed(() => Math.floor(at.value / 1000) * 1000)
/** Where the handle is while somebody drags it. The player follows when it is let go. */
const dragged = ref<number>()
function drop(): void {
  if (dragged.value !== undefined) props.player.seek(dragged.value)
  dragged.value = undefined
}
const share = (ms: number) =>
  `${Math.min(100, (100 * (ms - props.overview.from)) / (props.overview.to - props.overview.from))}%`
const typed = ref('')
watch(typed, (text) => { const to = fromField(text); if (to) props.player.seek(to) })
</script>

<template>
  <div class="panel player-bar">
    <div class="row">
      <button class="primary" data-testid="review-play" @click="playing ? playing = false : player.play()">
        <Icon :name="playing ? 'stop' : 'play'" /> {{ $t(playing ? 'review.pause' : 'review.play') }}
      </button>
      <b data-testid="review-time" :data-at="second">{{ moment(dragged ?? second) }}</b>
      <select v-model="options.speed" :aria-label="$t('review.speed')" data-testid="review-speed">
        <option v-for="n in SPEEDS" :key="n" :value="n">{{ $t('review.times', { n }) }}</option>
      </select>
      <label class="inline">
        <input v-model="options.skip" type="checkbox" data-testid="review-skip" /> {{ $t('review.skip') }}
      </label>
      <label class="inline" :title="$t('review.sound_hint')">
        <input v-model="options.sound" type="checkbox" data-testid="review-sound" /> {{ $t('review.sound') }}
      </label>
      <span class="grow"></span>
      <DateField
        v-model="typed" seconds :aria-label="$t('review.go_to')" :title="$t('review.go_to')" data-testid="review-go"
      />
    </div>
    <div class="row">
      <small class="dim">{{ moment(overview.from) }}</small>
      <div class="grow track">
        <input
          type="range" :min="overview.from" :max="overview.to" step="any" :value="dragged ?? second"
          :aria-label="$t('review.go_to')" :aria-valuetext="fullMoment(second)" data-testid="review-bar"
          @input="dragged = Number(($event.target as HTMLInputElement).value)" @change="drop"
        />
        <button
          v-for="m in overview.marks" :key="m.id" class="link mark" :style="{ left: share(m.at) }"
          :title="`${moment(m.at)} ${m.text}`" :aria-label="m.text" @click="player.seek(m.at)"
        ><Icon name="flag" /></button>
      </div>
      <small v-if="playing && rate !== options.speed" class="warn">{{ $t('review.slowed', { n: rate }) }}</small>
      <small v-else class="dim">{{ moment(overview.to) }}</small>
    </div>
  </div>
</template>

<style scoped>
.player-bar { display: grid; gap: .6rem; padding: var(--space-2) var(--space-3) var(--space-1); }
.player-bar :deep(.date input) { width: 12.5rem; }
.track { position: relative; } .track input { display: block; width: 100%; }
.mark { position: absolute; top: -.95rem; color: var(--mark-orange); }
</style>
