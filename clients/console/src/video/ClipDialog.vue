<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSession } from '../session/store'
import DateField from '../ui/DateField.vue'
import Modal from '../ui/Modal.vue'
import { attempt } from '../ui/fault'
import { fromField, now, octets, span, stamp, toField } from '../ui/time'
import { del, get, post, query, release, source as mediaURL } from '../wire/http'
import type { List, RecordState, VideoClip, VideoRecording, VideoReplay, VideoSource } from '../wire/types'
import { useWalls } from './walls'

/** The recordings of a source, by our nodes and by the device itself. `past` is the time of a call that has ended. */
const props = defineProps<{ source: Pick<VideoSource, 'id' | 'name' | 'powers'>; past?: { from: number; to: number } }>()
const emit = defineEmits<{ close: [] }>()
const walls = useWalls()
const session = useSession()
const { t } = useI18n()
const from = ref(toField(props.past?.from ?? now.value - 3600e3))
const to = ref(toField((props.past?.to ?? now.value) + 60e3))
const nodeRecordings = ref<VideoRecording[]>()
/** The nodes that didn't answer. Their recordings are missing from the list. */
const unreached = ref<string[]>([])
/** The cursor of the next page, if there are older recordings. */
const olderCursor = ref<string>()
const deviceClips = ref<VideoClip[]>()
const busy = ref(false)
const shown = ref<{ recording: VideoRecording; url: string }>()
/** now: the source is being recorded. asked: a user has started the recording by hand. */
const recordState = ref<RecordState>()
const path = `/video/sources/${props.source.id}`
/** A source's powers are its capabilities. 'records': the device has recordings of its own. */
const showDeviceClips = computed(() => props.source.powers?.includes('records') && session.has('replay_all'))
const showNodes = computed(() => nodeRecordings.value?.some((r) => r.node) && (session.site?.nodes?.length ?? 0) > 1)

async function loadNodeRecordings(times: { from?: number; to?: number }, cursor?: string): Promise<void> {
  const page = await get<List<VideoRecording> & {
    unreached?: string[]
  }>(`/video/recordings${query({ source: props.source.id, ...times, cursor, limit: 500 })}`)
  nodeRecordings.value = [...(cursor ? nodeRecordings.value ?? [] : []), ...(page.items ?? [])]
  unreached.value = page.unreached ?? []
  olderCursor.value = page.next
}
/** The period of the current list. The fields may have been changed since. */
let listedPeriod: { from?: number; to?: number } = {}
async function loadOlder(): Promise<void> { busy.value = true; await attempt(() => loadNodeRecordings(listedPeriod, olderCursor.value)); busy.value = false }
async function search(): Promise<void> {
  busy.value = true
  const times = { from: fromField(from.value), to: fromField(to.value) }
  listedPeriod = times
  await Promise.all([
    attempt(() => loadNodeRecordings(times)),
    showDeviceClips.value
      ? attempt(async () => {
        deviceClips.value = (await get<List<VideoClip>>(`${path}/recordings${query(times)}`)).items ?? []
      })
      : undefined,
  ])
  busy.value = false
}
/** Has the device replay a clip, as a new source on the wall. */
async function replayOnWall(c: VideoClip): Promise<void> {
  busy.value = true
  const opened = await attempt(async () => {
    const { source } = await post<VideoReplay>(`${path}/replay`, c)
    return walls.open(source, props.source.name, undefined, { from: c.from, to: c.to })
  })
  if (opened) emit('close')
  busy.value = false
}
/** Has the server copy the parts of a device's recording that our nodes lack. */
async function copyToNodes(c: VideoClip): Promise<void> {
  if (await attempt(() => post(`${path}/download`, c))) setTimeout(() => void search(), 4000)
}
const key = (r: VideoRecording): string => `${r.node}/${r.from}`
/** A `live` recording is still growing, so its end is left for the server to choose. */
const filePath = (r: VideoRecording): string =>
  `/video/recordings/${r.source}/file${query({ from: r.from, to: r.live ? undefined : r.to, node: r.node })}`
async function playInDialog(r: VideoRecording): Promise<void> {
  await attempt(async () => {
    const url = await mediaURL(filePath(r))
    if (unmounted) { release(url); return } // the dialog was closed while the file loaded
    release(shown.value?.url)
    shown.value = { recording: r, url }
  })
}
let unmounted = false
onUnmounted(() => { unmounted = true; release(shown.value?.url) })
/** Protects a recording from automatic deletion, or ends the protection. */
async function toggleKeep(r: VideoRecording): Promise<void> {
  if (await attempt(() => post(`/video/recordings/${r.source}/keep${query({ node: r.node })}`, { from: r.from, to: r.to, keep: !r.kept }))) await search()
}
const loadRecordState = async (): Promise<void> => {
  recordState.value = await get<RecordState>(`${path}/record`).catch(() => undefined)
}
/** Starts or ends recording by hand. The state is read twice, since the change may take a moment. */
async function toggleRecording(): Promise<void> {
  if (await attempt(() => (recordState.value?.asked ? del(`${path}/record`) : post(`${path}/record`)))) {
    await loadRecordState()
    setTimeout(() => void loadRecordState(), 2000)
  }
}
onMounted(async () => {
  if (!props.past) void loadRecordState()
  await search()
  const first = nodeRecordings.value?.at(-1)
  if (props.past && first) await playInDialog(first)
})
</script>

<template>
  <Modal :title="t('video.clips_title', { name: source.name })" wide @close="emit('close')">
    <form class="row" @submit.prevent="search">
      <label class="field"><span>{{ $t('journal.from') }}</span><DateField v-model="from" required /></label>
      <label class="field"><span>{{ $t('journal.to') }}</span><DateField v-model="to" required /></label>
      <button class="primary" :disabled="busy" data-testid="clips-find">{{ $t('video.clips_find') }}</button>
      <span class="grow"></span>
      <b v-if="recordState?.now" class="rec" data-testid="recorded-now">● {{ $t(recordState.asked ? 'video.rec.asked' : 'video.rec.always') }}</b>
      <button
        v-if="recordState && session.has('talk_anywhere') && (recordState.asked || !recordState.now)" type="button"
        data-testid="record" @click="toggleRecording"
      >
        {{ $t(recordState.asked ? 'video.rec.end' : 'video.rec.begin') }}
      </button>
    </form>
    <p v-if="busy" class="dim">{{ $t('video.clips_asking') }}</p>
    <div v-if="shown" class="screen">
      <video :key="shown.url" :src="shown.url" controls autoplay data-testid="recording-shown"></video>
      <p class="dim">
        {{ stamp(shown.recording.from) }} – {{ stamp(shown.recording.to) }} <a
          :href="shown.url"
          :download="`${source.name}_${stamp(shown.recording.from)}.mp4`"
        >{{ $t('video.rec.file') }}</a>
      </p>
    </div>
    <h3>{{ $t('video.rec.ours') }}</h3>
    <p v-if="unreached.length" class="warn">▲ {{ $t('video.rec.unreached', { nodes: unreached.join('、') }) }}</p>
    <p v-if="nodeRecordings && !nodeRecordings.length" class="empty">{{ $t('video.rec.none') }}</p>
    <table v-else-if="nodeRecordings"><tbody>
      <tr v-for="r in nodeRecordings" :key="key(r)" :class="{ now: shown && key(shown.recording) === key(r) }" data-testid="recording">
        <td>{{ stamp(r.from) }}</td><td>{{ span(r.to - r.from) }}<b v-if="r.live" class="rec"> ●</b></td>
        <td class="dim">{{ octets(r.size) }}</td><td v-if="showNodes" class="dim">{{ r.node }}</td>
        <td class="dim">{{ r.kept ? $t('video.rec.kept') : r.until ? $t('video.rec.until', { at: stamp(r.until) }) : '' }}</td>
        <td class="does">
          <button v-if="session.has('export')" class="small" data-testid="keep" @click="toggleKeep(r)">
            {{ $t(r.kept ? 'video.rec.let_go' : 'video.rec.keep') }}
          </button>
          <button class="small" data-testid="show" @click="playInDialog(r)">{{ $t('video.clips_play') }}</button>
        </td>
      </tr></tbody></table>
    <button v-if="olderCursor" :disabled="busy" data-testid="clips-older" @click="loadOlder">{{ $t('journal.older') }}</button>
    <template v-if="showDeviceClips">
      <h3>{{ $t('video.clips') }}</h3>
      <p v-if="deviceClips && !deviceClips.length" class="empty">{{ $t('video.clips_none') }}</p>
      <table v-else-if="deviceClips">
        <tbody>
          <tr v-for="c in deviceClips" :key="c.name + c.from">
            <td>{{ stamp(c.from) }}</td><td>{{ span(c.to - c.from) }}</td>
            <td class="dim">{{ c.size ? octets(c.size) : '' }}</td><td class="ellipsis dim">{{ c.name }}</td>
            <td class="does">
              <button class="small" data-testid="download-clip" @click="copyToNodes(c)">{{ $t('video.rec.download') }}</button>
              <button class="small" data-testid="replay-clip" @click="replayOnWall(c)">{{ $t('video.rec.on_wall') }}</button>
            </td>
          </tr>
        </tbody>
      </table>
    </template>
  </Modal>
</template>

<style scoped>
form { align-items: flex-end; margin-bottom: .6rem; } td.ellipsis { max-width: 9rem; } h3 { margin: .8rem 0 .3rem; } table { width: 100%; }
.does { text-align: right; white-space: nowrap; } .does button { margin-left: .3rem; } .now td { background: var(--on); }
.rec { color: var(--bad); } .screen { display: grid; gap: .2rem; } .screen video { width: 100%; max-height: 44vh; background: var(--film); }
.screen p { margin: 0; }
</style>
