<script setup lang="ts">
import { computed, ref } from 'vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { base, follow, query } from '../wire/http'
import type { TimelineOverview } from '../wire/types'
import { gapLines } from './words'

const props = defineProps<{ overview: TimelineOverview }>()
const emit = defineEmits<{ close: [] }>()
const [mask, video] = [ref(true), ref(false)]
const path = computed(() => `/timelines/${props.overview.timeline.id}/export${query({
  mask: mask.value ? 1 : undefined, video: video.value ? 1 : undefined,
})}`)
const gaps = computed(() => gapLines(props.overview).length)
</script>

<template>
  <Modal :title="$t('review.export')" @close="emit('close')">
    <div class="col">
      <p>{{ $t('review.export_hint') }}</p>
      <p v-if="gaps" class="warn">{{ $t('review.export_gaps', { n: gaps }) }}</p>
      <label class="inline"><input v-model="mask" type="checkbox" /> {{ $t('review.mask') }}</label>
      <small class="dim">{{ $t('review.mask_hint') }}</small>
      <label v-if="overview.videos.length" class="inline">
        <input v-model="video" type="checkbox" data-testid="review-with-video" />
        {{ $t('review.with_video', { n: overview.videos.length }) }}
      </label>
      <small class="dim">{{ $t('review.signer', { key: overview.signer }) }}</small>
    </div>
    <template #actions>
      <a
        :href="base + path" download data-testid="review-download"
        @click="attempt(() => follow($event, path, 'guantong_review.zip'))"
      >
        {{ $t('review.download') }}
      </a>
    </template>
  </Modal>
</template>

<style scoped>
p { margin: 0; }
a {
  padding: .4rem var(--space-3); border-radius: var(--round); background: var(--accent); color: var(--accent-ink);
  font-weight: 600; text-decoration: none;
}
</style>
