<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLink } from '../session/link'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import Icon from '../ui/Icon.vue'
import { attempt } from '../ui/fault'
import { now } from '../ui/time'
import { toast } from '../ui/toast'
import type { ID, VideoSource } from '../wire/types'
import type { Condition } from './condition'
import { remedies } from './condition'
import ClipDialog from './ClipDialog.vue'
import FetchDialog from './FetchDialog.vue'
import Picture from './Picture.vue'
import ReplayBar from './ReplayBar.vue'
import SendDialog from './SendDialog.vue'
import { captions, snapshot } from './snapshot'
import SteerPad from './SteerPad.vue'
import { useVideo } from './store'
import { useWalls } from './walls'

/** One cell of the wall: a picture and its buttons. at: its index. hint: if empty, it says how to fill it. */
const props = defineProps<{ at: number; figures: boolean; hint: boolean }>()
const walls = useWalls()
const video = useVideo()
const session = useSession()
const record = useRecord()
const link = useLink()
const { t } = useI18n()
/** `how`: whether the picture is live or has stopped, and since when. `replayed`: it shows a recording. */
const picture = ref<{ element?: HTMLVideoElement; how: Condition; replayed: boolean }>()
const steering = ref(false)
/**
 * The picture at the time of the click. The patrol, which shows sources in turn in the unpinned cells, may
 * change the cell while a dialog is open.
 */
interface DialogSource { source: ID; name: string; site?: number }
const sharing = ref<DialogSource>()
const clipDialogSource = shallowRef<VideoSource>()
const fetching = ref<DialogSource & { since: number; still: boolean }>()
/** The replay bar. `time` is when the visible frame was recorded. */
const bar = ref<{ time?: number }>()
const snapshotToSend = ref<{ file: File; text: string; name: string }>()
const draggedOver = ref(false)
const cell = computed(() => walls.wall.cells[props.at])
const info = computed(() => video.sources.get(cell.value.source))
const name = computed(() => video.nameOf(cell.value.source) || cell.value.name || '')
watch(name, (n) => { if (n) cell.value.name = n }, { immediate: true })
// The cell remembers the site: after a long outage its sources leave the list, but can still be requested.
watch(info, (s) => { if (s) cell.value.site = s.site }, { immediate: true })
/** steers: the camera can pan, tilt and zoom. plays: the source is the replay of a recording. */
const can = (power: 'steers' | 'plays') => info.value?.powers?.includes(power) === true
/** `walls.large` is the index of the enlarged cell, or -1. */
const large = computed(() => walls.large === props.at)
const steererText = computed(() => {
  const by = info.value?.steered_by
  if (!by || steering.value) return ''
  return by === session.name ? t('video.steering') : t('video.steered', { who: record.personOf(by) })
})

const currentSource = (): DialogSource => ({ source: cell.value.source, name: name.value, site: cell.value.site })
watch(() => cell.value.source, () => { steering.value = false }) // the pad belonged to another camera

function toggleEnlarged(): void { walls.large = large.value ? -1 : props.at }
function toggleSteering(): void {
  steering.value = !steering.value
  if (steering.value) cell.value.pinned = true // otherwise the patrol would replace the picture
}
async function takeSnapshot(): Promise<void> {
  const p = picture.value
  if (!p?.element?.videoWidth) { toast(t('video.no_snap'), 'warn'); return }
  const n = name.value
  // The caption has the time of the visible frame, which is in the past for a replay or a stopped picture.
  const receivedAt = p.how.state === 'live' ? now.value : p.how.since
  const takenAt = p.replayed ? bar.value?.time : receivedAt
  const c = captions(n, takenAt, p.replayed && t('video.replay.taken'))
  await attempt(async () => {
    snapshotToSend.value = {
      file: await snapshot(p.element!, c.under, c.file), text: t('video.snap_text', { name: n, at: c.at }), name: n,
    }
  })
}
async function requestStill(): Promise<void> {
  if (await attempt(() => link.ask('still', { slot: video.slots.of(cell.value.source) }))) toast(t('video.still_asked'))
}
/** Opens the dialog for pictures that come by message. since: where the clip starts; 0: the last seconds. */
function openFetchDialog(since: number, still = false): void { fetching.value = { ...currentSource(), since, still } }
/** A remedy replaces missing video: a still on the slot, or a still or a clip ('fetch-cut') by message. */
async function applyRemedy(remedy: string, how: Condition): Promise<void> {
  if (remedy === 'still') await requestStill()
  else openFetchDialog(how.state === 'stopped' ? how.since : 0, remedy === 'fetch-still')
}
function drop(e: DragEvent): void {
  draggedOver.value = false
  const source = e.dataTransfer?.getData('text/x-source')
  if (source) walls.add(source, props.at)
}
const drag = (e: DragEvent): void => { e.dataTransfer?.setData('text/x-source', cell.value.source) }
</script>

<template>
  <article
    class="cell night" :class="{ pinned: cell.pinned, over: draggedOver, large, busy: steering }" :data-testid="`cell-${at}`" :data-source="cell.source"
    @dragover.prevent="draggedOver = true" @dragleave="draggedOver = false" @drop.prevent="drop"
  >
    <Picture
      v-if="cell.source" ref="picture" :source="cell.source" :name="cell.name" :message="cell.message" :figures="figures" :draggable="!steering"
      @dragstart="drag" @dblclick="toggleEnlarged"
    >
      <template #default="{ how }">
        <SteerPad v-if="steering && info" :key="cell.source" :source="cell.source" />
        <span v-else-if="steererText" class="chip warn steerer">{{ steererText }}</span>
        <div class="remedies" @dblclick.stop>
          <button
            v-for="r in remedies(how, cell.site)" :key="r" class="small" :data-testid="r"
            @click="applyRemedy(r, how)"
          >
            {{ $t(r === 'fetch-cut' ? 'video.fetch.cut' : 'video.still') }}
          </button>
        </div>
        <ReplayBar
          v-if="can('plays')" ref="bar" :key="cell.source" :source="cell.source" :from="cell.replay?.from" :to="cell.replay?.to" :begun="how.state === 'live'"
        />
        <div class="tools" @dblclick.stop>
          <button
            class="small" :class="{ on: cell.pinned }" :title="cell.pinned ? $t('video.pinned') : $t('video.pin')"
            :aria-label="cell.pinned ? $t('video.unpin') : $t('video.pin')" :aria-pressed="cell.pinned" @click="cell.pinned = !cell.pinned"
          >
            <Icon name="pin" />
          </button>
          <button
            v-if="can('steers') && session.has('steer')" class="small" :class="{ on: steering }" data-testid="steer"
            :aria-pressed="steering" @click="toggleSteering"
          >
            {{ $t('video.steer') }}
          </button>
          <button class="small" data-testid="snap" @click="takeSnapshot">{{ $t('video.snap') }}</button>
          <button v-if="info" class="small" data-testid="push" @click="sharing = currentSource()">{{ $t('video.push') }}</button>
          <button class="small" data-testid="fetch" @click="openFetchDialog(0)">{{ $t('video.fetch.button') }}</button>
          <button v-if="info && !can('plays')" class="small" data-testid="clips" @click="clipDialogSource = info">{{ $t('video.rec.button') }}</button>
          <button
            class="small" data-testid="enlarge" :title="large ? $t('video.shrink') : $t('video.enlarge')"
            :aria-label="large ? $t('video.shrink') : $t('video.enlarge')" @click="toggleEnlarged"
          >
            <Icon :name="large ? 'shrink' : 'enlarge'" />
          </button>
          <button class="small" data-testid="remove" :title="$t('video.remove')" :aria-label="$t('video.remove')" @click="walls.clear(at)">✕</button>
        </div>
      </template>
    </Picture>
    <p v-else class="free">{{ draggedOver ? $t('video.drop') : hint ? $t('video.free') : '' }}</p>
    <SendDialog
      v-if="sharing" :title="$t('video.push_title', { name: sharing.name })" :text="$t('video.push_text', { name: sharing.name })" :source="sharing.source"
      @close="sharing = undefined"
    />
    <SendDialog
      v-if="snapshotToSend" :title="$t('video.snap_title', { name: snapshotToSend.name })"
      :text="snapshotToSend.text" :file="snapshotToSend.file" @close="snapshotToSend = undefined"
    />
    <FetchDialog v-if="fetching" v-bind="fetching" @close="fetching = undefined" />
    <ClipDialog v-if="clipDialogSource" :source="clipDialogSource" @close="clipDialogSource = undefined" />
  </article>
</template>

<style scoped>
.cell { position: relative; min-width: 0; min-height: 0; background: var(--bg); border: 2px solid var(--line); border-radius: .3rem; overflow: hidden; }
.cell.pinned { border-color: var(--edge); } .cell.over { border-color: var(--accent); }
.large { grid-area: 1 / 1 / -1 / -1 !important; z-index: 2; }
.free { display: grid; place-items: center; height: 100%; margin: 0; padding: .5rem; text-align: center; color: var(--dim); }
.over .free { color: var(--accent); font-weight: 600; }
.tools {
  position: absolute; top: .25rem; right: .25rem; display: flex; flex-wrap: wrap; justify-content: flex-end; gap: .2rem;
  opacity: 0;
}
.tools button { padding: .1rem .45rem; background: var(--raised); } .tools button.on { background: var(--on); }
.cell:hover .tools, .cell:focus-within .tools, .busy .tools, .large .tools { opacity: 1; } @media (hover: none) { .tools { opacity: 1; } }
.steerer { position: absolute; left: .3rem; top: .3rem; background: var(--wait-bg); }
.remedies {
  position: absolute; left: .3rem; right: .3rem; bottom: .3rem; display: flex; flex-wrap: wrap; justify-content: center;
  gap: .3rem; pointer-events: none;
}
.remedies button { pointer-events: auto; }
@supports (container-type: size) {
  @container view (min-height: 14rem) { .remedies { bottom: 3.4rem; } }
  @container view (max-height: 4rem) { .remedies { display: none; } } /* an enlarged picture has them */
  @media (hover: none) { /* a tap shows them */
    @container view (max-height: 8rem) { .cell:not(:hover):not(.busy):not(.large) .tools { visibility: hidden; } }
  }
}
</style>
