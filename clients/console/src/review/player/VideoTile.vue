<script setup lang="ts">
import { onBeforeUnmount, ref, watch } from 'vue'
import { release } from '../../wire/http'
import type { TimelineItem } from '../../wire/types'
import type { Player } from './player'

/** A camera's recording that follows the player's clock. */
const props = defineProps<{ item: TimelineItem; player: Player }>()
const { at, playing, rate } = props.player
const [video, address, failed] = [ref<HTMLVideoElement>(), ref<string>(), ref(false)]
const file = props.item.files![0]
if (file.ref) props.player.source.address(file).then((a) => { address.value = a }, () => { failed.value = true })
onBeforeUnmount(() => release(address.value))

/** Above this speed a browser can't decode in time, so the picture jumps from moment to moment. */
const FASTEST = 5
const TOLERANCE_S = 0.3
function follow(): void {
  const v = video.value
  if (!v?.readyState || v.seeking) return
  const runs = playing.value && rate.value <= FASTEST
  const wanted = (at.value - props.item.at) / 1000
  const isOff = Math.abs(v.currentTime - wanted) > TOLERANCE_S * (runs ? rate.value : 1)
  if (isOff && wanted <= v.duration) v.currentTime = wanted
  if (!runs) { v.pause(); return }
  v.playbackRate = rate.value
  if (v.paused && !v.ended) void v.play().catch(() => undefined) // the next tick tries again
}
watch([at, playing, rate], follow)
</script>

<template>
  <figure class="floating">
    <p v-if="!file.ref || failed" class="warn">{{ $t(failed ? 'review.unplayable' : 'review.no_video') }}</p>
    <video
      v-else ref="video" :src="address" muted playsinline preload="auto" data-testid="review-video"
      @loadedmetadata="follow" @seeked="follow" @error="failed = true" @dblclick="video?.requestFullscreen?.()"
    ></video>
    <figcaption class="ellipsis">{{ item.who }}</figcaption>
  </figure>
</template>

<style scoped>video { display: block; width: 18rem; max-height: 11rem; background: var(--film); }</style>
