<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref, watch } from 'vue'
import { useWindow } from '../ui/element'
import { useI18n } from 'vue-i18n'
import { useLink } from '../session/link'
import { useSize } from '../ui/element'
import Icon from '../ui/Icon.vue'
import { now, span, stamp } from '../ui/time'
import type { ID } from '../wire/types'
import type { Condition } from './condition'
import { condition } from './condition'
import { useEar } from './ear'
import { explainFault } from './fault'
import Figures from './Figures.vue'
import { watchFrames } from './frames'
import { layerFor } from './source'
import { useVideo } from './store'

/**
 * The picture of one source. It requests pictures in the size shown, none while out of sight, and never shows
 * a still picture as live. name: the title until a better one is known. message: the message that shared the
 * source.
 */
const props = defineProps<{ source: ID; name?: string; message?: ID; figures?: boolean }>()
const video = useVideo()
const ear = useEar() // plays a camera's microphone
const link = useLink()
const { t, te } = useI18n()
const box = ref<HTMLElement>()
const el = ref<HTMLVideoElement>()
const lastFrameCanvas = ref<HTMLCanvasElement>()
/** Identifies this component among the users of the video slots. */
const viewerID = video.frame()
const width = ref(0)
const visible = ref(false)
/** Whether the video element shows the current source. Until then the last picture stays in sight. */
const fresh = ref(false)
// The frame times are 0 until such a frame has been painted.
let lastFrameAt = 0
let previousFrameAt = 0
let requestedAt = now.value

/** A source that disappeared keeps its title. */
const title = ref('')
watch(() => [props.source, video.nameOf(props.source), props.name], ([, current, fallback]) => {
  title.value = current || fallback || title.value
}, { immediate: true })
const slotIndex = computed(() => video.slots.of(props.source))
/** The slot's assignment to this source. `now` is the server's latest report; `ended` says why it ended. */
const assignment = computed(() => video.slots.seats[slotIndex.value])
const fault = computed(() => video.sources.get(props.source)?.fault)
/** The picture's state (live, still, stopped, waiting or none), since when, and why. */
const how = computed<Condition>(() => condition({
  slot: assignment.value?.now, ended: assignment.value?.ended, link: link.up, media: video.connected,
  fault: fault.value, last: lastFrameAt, before: previousFrameAt, asked: requestedAt,
}, now.value))
const hasSound = computed(() => video.sources.get(props.source)?.powers?.includes('sounds') === true)
/**
 * The ID of the source if it replays a recording (capability 'plays'). A replay is never marked as live, and
 * may be paused. The ID is remembered because the source disappears when the replay ends.
 */
const replaySourceID = ref<ID>('')
watch(() => video.sources.get(props.source), (s) => { if (s?.powers?.includes('plays')) replaySourceID.value = s.id }, { immediate: true })
const replayed = computed(() => replaySourceID.value === props.source)
const soundOn = computed(() => ear.source === props.source)
/** The simulcast layer (resolution) that fits the width shown. */
const layer = computed(() => layerFor(width.value * devicePixelRatio))

function painted(): void {
  // The first picture of a stream may be old, so it proves no movement.
  previousFrameAt = fresh.value ? lastFrameAt : 0
  lastFrameAt = now.value
  fresh.value = true
}
/** Keeps the last picture while a new connection is made. */
function saveLastFrame(): void {
  const [v, c] = [el.value, lastFrameCanvas.value]
  if (!v?.videoWidth || !c || !fresh.value) return
  c.width = v.videoWidth
  c.height = v.videoHeight
  c.getContext('2d')?.drawImage(v, 0, 0)
}
function clearLastFrame(): void {
  if (lastFrameCanvas.value) lastFrameCanvas.value.width = lastFrameCanvas.value.height = 0
}

watch(() => props.source, () => {
  title.value = video.nameOf(props.source) || props.name || ''
  clearLastFrame()
  fresh.value = false
  lastFrameAt = previousFrameAt = 0
  requestedAt = now.value
  if (el.value) el.value.srcObject = null
})
watch([() => props.source, visible, layer], () => {
  if (visible.value && props.source) video.slots.want(viewerID, props.source, layer.value, props.message)
  else video.slots.drop(viewerID)
})
// The stream is replaced when the connection (generation) or the slot's assignment (serial number n) changes.
// The previous source must never appear under this name.
watch([el, () => assignment.value && `${video.generation}/${assignment.value.n}`], ([v, key]) => {
  const track = key ? video.track(slotIndex.value) : undefined
  if (!v || !track) return
  saveLastFrame()
  fresh.value = false
  previousFrameAt = 0
  v.srcObject = new MediaStream([track])
  void v.play().catch(() => undefined) // the element is muted, so autoplay rules don't block it
}, { flush: 'post' })

const reason = computed(() => {
  const { why, every, state } = how.value
  if (!why) return ''
  if (why === fault.value) return explainFault(why)
  // way_too_thin: the bandwidth is too low. every: the ms between stills, or 0 if none are sent.
  if (why === 'way_too_thin' && state !== 'live') return every ? t('video.why.stills', { n: Math.round(every / 1000) }) : t('video.why.nothing')
  if (why === 'codec_not_taken' && video.sources.get(props.source ?? '')?.codec === 'h264') return t('video.why.no_h264')
  if (te(`video.why.${why}`)) return t(`video.why.${why}`)
  return te(`reason.${why}`) ? t(`reason.${why}`) : t('video.why.other')
})
/** Whether the reason is shown under the picture. Without a picture it is in the middle instead. */
const showReason = computed(() => reason.value !== '' && how.value.state !== 'waiting' && how.value.state !== 'none')
const stateText = computed(() => replayed.value
  ? t('video.replay.state')
  : t(`video.state.${how.value.state}`, { at: stamp(how.value.since), t: span(now.value - how.value.since) }))
/** The short form for small pictures: the name matters more there than since when the picture has stopped. */
const shortStateText = computed(() => how.value.state === 'stopped' && !replayed.value
  ? t('video.stands', { t: span(now.value - how.value.since) })
  : stateText.value)
const marks = { live: '●', still: '▣', stopped: '❚❚', waiting: '…', none: '✖' }

useSize(box, (size) => { width.value = size.width })
let releaseVideo = (): void => undefined
let stopWatching = (): void => undefined
const host = useWindow()
let observer: IntersectionObserver | undefined
onMounted(() => {
  releaseVideo = video.hold() // keeps the video connection open
  observer = new host.IntersectionObserver(([e]) => { visible.value = e.isIntersecting })
  observer.observe(box.value!)
  stopWatching = watchFrames(el.value!, { painted, fresh: () => fresh.value, counted: () => video.counted(slotIndex.value) })
})
onUnmounted(() => { observer?.disconnect(); stopWatching(); video.slots.drop(viewerID); releaseVideo() })
defineExpose({ element: el, how, replayed })
</script>

<template>
  <figure
    class="picture night" :class="replayed && how.state === 'stopped' ? 'live' : how.state" :data-state="how.state" :data-why="how.why"
    :data-testid="`picture-${source}`"
  >
    <div ref="box" class="view">
      <canvas ref="lastFrameCanvas"></canvas>
      <video ref="el" :class="{ fresh }" muted playsinline disablepictureinpicture></video>
      <p v-if="how.state === 'waiting' || how.state === 'none'" class="middle"><b>{{ stateText }}</b><small>{{ reason }}</small></p>
      <slot :how="how"></slot>
    </div>
    <figcaption>
      <Figures v-if="figures && slotIndex >= 0" :slot-number="slotIndex" :shown="showReason ? undefined : assignment?.now" />
      <small v-if="showReason" class="why">{{ reason }}</small>
      <span class="line">
        <button
          v-if="hasSound" class="ear" :class="{ on: soundOn }" :aria-pressed="soundOn" :title="$t(soundOn ? 'video.sound_off' : 'video.sound_on')"
          :aria-label="$t(soundOn ? 'video.sound_off' : 'video.sound_on')" data-testid="listen" @click.stop="ear.toggle(source)" @dblclick.stop
        >
          <Icon :name="soundOn ? 'speak' : 'muted'" />
          <template v-if="soundOn">{{ $t(ear.volume ? 'video.sound' : 'video.sound_held') }}</template>
        </button>
        <b class="ellipsis">{{ title }}</b>
        <span class="says">
          {{ replayed
            ? '▷'
            : marks[how.state] }}<template v-if="how.state !== 'waiting' && how.state !== 'none'"><span class="long">{{ stateText }}</span><span
            class="brief"
          >{{ shortStateText }}</span></template>
        </span>
      </span>
    </figcaption>
  </figure>
</template>

<style scoped>
.picture {
  margin: 0; width: 100%; height: 100%; min-height: 0; background: var(--film); overflow: hidden; display: grid;
  grid-template-rows: minmax(0, 1fr) auto;
}
.view { position: relative; overflow: hidden; }
canvas, video { position: absolute; inset: 0; width: 100%; height: 100%; object-fit: contain; } video { opacity: 0; } video.fresh { opacity: 1; }
.stopped canvas, .stopped video { filter: grayscale(1) brightness(.6); }
.middle { position: absolute; inset: 0 .6rem; display: grid; place-content: center; text-align: center; gap: .2rem; margin: 0; color: var(--dim); }
.middle { font-size: calc(1rem * var(--caption, 1)); } .middle small { font-size: .8em; }
.none .middle b { color: var(--bad); }
figcaption {
  display: grid; background: var(--panel); font-size: calc(1rem * var(--caption, 1)); line-height: 1.3;
  text-align: left;
}
.line { display: flex; gap: .5rem; padding: .05rem .5rem; } .line b { flex: 1; min-width: 3rem; } .says { white-space: nowrap; color: var(--talk); }
.why { padding: .05rem .5rem; color: var(--wait); font-size: .75em; }
.says span { margin-left: .3em; } .long { display: none; }
/* The text has to be readable from two metres, so it grows with the picture. */
@supports (container-type: size) {
  .picture { container: picture / inline-size; } .view { container: view / size; }
  .middle { font-size: clamp(.85rem, calc(3.6cqi * var(--caption, 1)), calc(2rem * var(--caption, 1))); }
  figcaption { font-size: clamp(.92rem, calc(4cqi * var(--caption, 1)), calc(2rem * var(--caption, 1))); }
  @container picture (min-width: 60rem) { .long { display: inline; } .brief { display: none; } }
}
.ear {
  display: inline-flex; align-items: center; gap: .25rem; padding: 0 .35rem; min-height: 0; border: 0; border-radius: .2rem; background: none; line-height: 1.3;
  color: var(--dim); font-size: inherit; white-space: nowrap;
}
.ear.on { background: var(--air); color: var(--air-ink); font-weight: 600; }
.still .says { color: var(--wait); } .stopped .says { color: var(--wait-ink); background: var(--wait); padding: 0 .4rem; font-weight: 600; }
.waiting .says, .none .says { color: var(--dim); }
</style>
