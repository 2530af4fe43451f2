<script setup lang="ts">
import { ref } from 'vue'
import { explain } from '../../ui/fault'
import type { TimelineOverview } from '../../wire/types'
import FilterBar from './FilterBar.vue'
import ItemList from './ItemList.vue'
import PictureStrip from './PictureStrip.vue'
import type { Player } from './player'
import PlayerBar from './PlayerBar.vue'
import type { Ground } from './SceneMap.vue'
import SceneMap from './SceneMap.vue'

/** List, map and pictures of a timeline. It uses no store, because an export has none. */
const props = defineProps<{ player: Player; overview: TimelineOverview; ground: Ground }>()
const { filter, failure, places, options } = props.player
const map = ref<InstanceType<typeof SceneMap>>()
</script>

<template>
  <div class="timeline">
    <FilterBar class="filters" :player="player" :overview="overview" @area="filter.area = map!.holdArea()" />
    <section class="panel side">
      <p v-if="failure" class="row bad failure" role="alert">
        {{ $t('review.unread', { why: explain(failure) }) }}
        <button class="small" @click="player.reload">{{ $t('review.retry') }}</button>
      </p>
      <ItemList :player="player" :overview="overview" />
      <slot />
    </section>
    <section class="panel stage">
      <div class="row badge" data-testid="review-badge" :data-loaded="places.until.value > 0">
        <b class="warn">{{ $t(places.until.value || failure ? 'review.not_live' : 'ui.loading') }}</b>
        <span class="segments">
          <button
            v-for="knew in [false, true]" :key="String(knew)" class="small" :class="{ on: options.knew === knew }"
            :aria-pressed="options.knew === knew" :data-testid="`review-knew-${knew}`" @click="options.knew = knew"
          >{{ $t(knew ? 'review.knew' : 'review.happened') }}</button>
        </span>
      </div>
      <SceneMap ref="map" :player="player" :overview="overview" :ground="ground" />
      <PictureStrip :player="player" :overview="overview" />
    </section>
    <PlayerBar :player="player" :overview="overview" />
  </div>
</template>

<style scoped>
.timeline {
  flex: 1; min-height: 0; display: grid; gap: var(--space-2);
  grid-template: auto minmax(0, 1fr) auto / minmax(0, 2fr) minmax(0, 3fr);
}
.side { grid-row: span 2; display: flex; flex-direction: column; min-width: 0; padding: 0; overflow: hidden; }
/* Switch and pictures stand beside the map, since on it they would hide people and alerts. */
.stage { display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) auto; padding: 0; overflow: hidden; }
.badge { grid-column: 1 / -1; padding: 2px 2px 2px var(--space-2); }
.failure { margin: 0; padding: var(--space-2); }
.filters { grid-column: 1 / -1; }
</style>
