<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import Icon from '../../ui/Icon.vue'
import type { TimelineItem, TimelineOverview } from '../../wire/types'
import { idOf } from '../source'
import { moment } from '../words'
import ItemFile from './ItemFile.vue'
import type { Player } from './player'
import { cameBy, knownAt } from './scene'
import VideoTile from './VideoTile.vue'

/** The pictures of the moment: the latest photos, and the cameras that were being recorded. */
const props = defineProps<{ player: Player; overview: TimelineOverview }>()
const { at, rows, passed, options, filter } = props.player
const PHOTO_STAYS_MS = 60e3
const hiddenPhotos = reactive(new Set<string>())
const [MAX_PHOTOS, MAX_VIDEOS] = [3, 2]
const second = computed(() => Math.ceil(at.value / 1000) * 1000)
const photoOf = (x: TimelineItem) =>
  x.files?.find((f) => f.ref && f.type.startsWith('image/') && (!options.knew || cameBy(f, second.value)))
const isShown = (x: TimelineItem) => photoOf(x) && x.at > second.value - PHOTO_STAYS_MS && !hiddenPhotos.has(idOf(x))
  && (!options.knew || knownAt(x, second.value))
const photos = computed(() => rows.items.value.slice(0, passed.value).filter(isShown).slice(-MAX_PHOTOS).reverse())

const recorded = computed(() => (filter.kinds.includes('picture')
  ? props.overview.videos.filter((v) => v.at <= second.value && second.value < v.until!)
  : []))
const chosen = ref('')
const videos = computed(() =>
  [...recorded.value].sort((a, b) => Number(b.who === chosen.value) - Number(a.who === chosen.value))
    .slice(0, MAX_VIDEOS))
</script>

<template>
  <div v-if="photos.length || videos.length" class="pictures" tabindex="0">
    <figure v-for="photo in photos" :key="idOf(photo)" class="floating" data-testid="review-photo">
      <ItemFile :file="photoOf(photo)!" :source="player.source" large />
      <figcaption class="row">
        <span class="grow ellipsis">{{ moment(photo.at) }} {{ photo.who }}</span>
        <button class="link" :aria-label="$t('review.hide_photo')" @click="hiddenPhotos.add(idOf(photo))">
          <Icon name="close" />
        </button>
      </figcaption>
    </figure>
    <select
      v-if="recorded.length > MAX_VIDEOS" v-model="chosen" :aria-label="$t('review.cameras', { n: recorded.length })"
    >
      <option value="">{{ $t('review.cameras', { n: recorded.length }) }}</option>
      <option v-for="v in recorded" :key="v.key">{{ v.who }}</option>
    </select>
    <VideoTile v-for="v in videos" :key="v.key" :item="v" :player="player" />
  </div>
</template>

<style scoped>
.pictures { display: grid; gap: var(--space-2); align-content: start; overflow: auto; padding: var(--space-2); }
.pictures :deep(figure) { margin: 0; padding: .25rem; max-width: 18.5rem; font-size: var(--type-small); }
</style>
