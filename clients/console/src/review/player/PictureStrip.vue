<script setup lang="ts">
import { computed, ref } from 'vue'
import Icon from '../../ui/Icon.vue'
import type { TimelineItem, TimelineOverview } from '../../wire/types'
import { idOf } from '../source'
import { moment } from '../words'
import ItemFile from './ItemFile.vue'
import type { Player } from './player'
import { knownAt } from './scene'
import VideoTile from './VideoTile.vue'

/** The pictures of the moment: the latest photo, and the cameras that were being recorded. */
const props = defineProps<{ player: Player; overview: TimelineOverview }>()
const { at, rows, passed, options, filter } = props.player
const PHOTO_STAYS_MS = 60e3
const hiddenPhoto = ref('')
const MAX_VIDEOS = 2
const second = computed(() => Math.ceil(at.value / 1000) * 1000)
const photoOf = (x: TimelineItem) => x.files?.find((f) => f.ref && f.type.startsWith('image/'))
const photo = computed(() => rows.items.value.slice(0, passed.value).reverse().find((x) =>
  photoOf(x) && x.at > second.value - PHOTO_STAYS_MS && (!options.knew || knownAt(x, second.value))))

const recorded = computed(() => (filter.kinds.includes('picture')
  ? props.overview.videos.filter((v) => v.at <= second.value && second.value < v.until!)
  : []))
const chosen = ref('')
const videos = computed(() =>
  [...recorded.value].sort((a, b) => Number(b.who === chosen.value) - Number(a.who === chosen.value)).slice(0, MAX_VIDEOS))
</script>

<template>
  <div class="pictures">
    <figure v-if="photo && idOf(photo) !== hiddenPhoto" :key="idOf(photo)" class="floating" data-testid="review-photo">
      <ItemFile :file="photoOf(photo)!" :source="player.source" large />
      <figcaption class="row">
        <span class="grow ellipsis">{{ moment(photo.at) }} {{ photo.who }}</span>
        <button class="link" :aria-label="$t('review.hide_photo')" @click="hiddenPhoto = idOf(photo)"><Icon name="close" /></button>
      </figcaption>
    </figure>
    <select v-if="recorded.length > MAX_VIDEOS" v-model="chosen" :aria-label="$t('review.cameras', { n: recorded.length })">
      <option value="">{{ $t('review.cameras', { n: recorded.length }) }}</option>
      <option v-for="v in recorded" :key="v.key">{{ v.who }}</option>
    </select>
    <VideoTile v-for="v in videos" :key="v.key" :item="v" :player="player" />
  </div>
</template>

<style scoped>
.pictures {
  position: absolute; top: var(--space-2); right: var(--space-2); display: grid; gap: var(--space-2); justify-items: end;
  max-height: calc(100% - 9rem); overflow: auto; padding: 2px;
}
.pictures :deep(figure) { margin: 0; padding: .25rem; max-width: 18.5rem; font-size: var(--type-small); }
</style>
