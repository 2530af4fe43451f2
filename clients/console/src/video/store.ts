import { defineStore } from 'pinia'
import { computed, markRaw, reactive, ref, shallowRef, watch } from 'vue'
import { i18n } from '../i18n'
import { useLink } from '../session/link'
import { reasonText } from '../ui/fault'
import { Again } from '../wire/again'
import { whenBlind } from '../wire/peer'
import { all } from '../wire/http'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { toast } from '../ui/toast'
import type { ID, PictureRequest, VideoSlot, VideoSource } from '../wire/types'
import type { Counted } from './stats'
import { count } from './stats'
import type { What } from './session'
import { PictureSession } from './session'
import { Slots } from './slots'

/** The least waits before negotiating anew: while connecting, after a break, and after a failed negotiation. */
const CONNECT_MS = 8000
const BROKEN_MS = 3000
const RETRY_MS = 3000
/** The pause before a failed list of sources is read again. */
const LIST_RETRY_MS = 5000
/** Other sites list their sources for three minutes after they were asked. */
const ASK_AGAIN_MS = 60000
/** How many sites one request may name. */
const MAX_ASKED = 64
/** How long the connection stays after the last picture was closed. */
const IDLE_MS = 10000

/** The video sources, and one peer connection for all that are watched. The connection is opened on demand. */
export const useVideo = defineStore('video', () => {
  const link = useLink()
  const sources = shallowRef(new Map<ID, VideoSource>())
  /** The sites whose sources this user asks for, besides the nearest ones below. */
  const asked = ref<number[]>([])
  const loaded = ref(false)
  const failed = ref(false)
  const connected = ref(false)
  /** Counts the connections, since a track is only valid within its own. */
  const generation = ref(0)
  const slots = reactive(new Slots((t, fields) => link.ask(t, fields)))
  const online = computed(() => [...sources.value.values()].filter((s) => s.online).length)
  /** A source's name. A desk's camera and screen have the name of the person there. */
  function nameOf(id: ID): string {
    const s = sources.value.get(id)
    if (!s) return ''
    return s.kind === 'console' || s.kind === 'screen' ? `${s.name} · ${i18n.global.t(`video.${s.kind}`)}` : s.name
  }
  let session: PictureSession | undefined
  let connectionUsers = 0
  let listUsers = 0
  let listStale = true
  let idleTimer: ReturnType<typeof setTimeout> | undefined
  let askTimer: ReturnType<typeof setTimeout> | undefined
  let lastFrameID = 0
  const readyCallbacks: (() => void)[] = []

  async function load(): Promise<void> {
    listStale = false
    listRetry.stop()
    clearTimeout(askTimer)
    askTimer = setTimeout(refresh, ASK_AGAIN_MS)
    try {
      const before = sources.value
      const query = asked.value.length ? `?sites=${asked.value.slice(-MAX_ASKED).join(',')}` : ''
      sources.value = new Map((await all<VideoSource>(`/video/sources${query}`)).map((s) => [s.id, markRaw(s)]))
      failed.value = false
      loaded.value = true
      listRetry.done()
      slots.revive((id) => sources.value.get(id)?.online === true && !before.get(id)?.online)
    } catch {
      listStale = true
      failed.value = true
      listRetry.after(LIST_RETRY_MS)
    }
  }
  const refresh = (): void => { listStale = true; if (listUsers && link.up) void load() }
  // Again is a retry timer with backoff: after() arms it, and done() cancels it and resets the backoff.
  const listRetry = new Again(refresh)
  /** Keeps the list of sources fresh until the returned function is called. */
  function follow(): () => void {
    listUsers++
    if (listStale && link.up) void load()
    return () => { listUsers-- }
  }

  /** Keeps the connection open until the returned function is called. */
  function hold(): () => void {
    connectionUsers++
    clearTimeout(idleTimer)
    if (!session && link.up) void negotiate()
    return () => {
      connectionUsers--
      if (connectionUsers) return
      clearTimeout(idleTimer)
      idleTimer = setTimeout(() => { if (!connectionUsers) close() }, IDLE_MS)
    }
  }
  function close(): void {
    reconnect.stop()
    session?.close()
    session = undefined
    connected.value = false
  }

  const reconnect = new Again(() => { if (session && link.up && !connected.value) void negotiate() })

  async function negotiate(): Promise<void> {
    if (typeof RTCPeerConnection === 'undefined') return
    close()
    const created = new PictureSession()
    session = created
    created.pc.onconnectionstatechange = () => {
      if (session !== created) return
      connected.value = created.pc.connectionState === 'connected'
      if (connected.value) reconnect.done()
      else if (created.pc.connectionState !== 'connecting') reconnect.after(BROKEN_MS)
    }
    generation.value++
    try {
      const sdp = await created.offer()
      if (session !== created) return
      const reply = await link.ask('video_offer', { sdp })
      if (session !== created) return
      await created.answer(String(reply.sdp))
      slots.renew() // requests all watched sources again
      for (const f of readyCallbacks) f()
      if (!connected.value) reconnect.after(CONNECT_MS)
      // Start again if the browser finds no ICE candidate in time.
      whenBlind(created.pc, () => { if (link.up) void negotiate() })
    } catch { if (session === created) reconnect.after(RETRY_MS) }
  }

  link.on('up', () => {
    reconnect.done()
    refresh()
    if (connectionUsers) void negotiate()
    else close()
  })
  link.on('sources', refresh)
  watch(() => asked.value.join(), refresh)
  link.on('video_slot', (m) => slots.take(m as unknown as VideoSlot))

  /** Tells the person who requested pictures by message that they arrive, or why not. */
  function announceFetchResult(r: PictureRequest): void {
    const { t, te } = i18n.global
    if (r.unit !== useSession().unit || r.state === 'asked') return
    const why = `video.fetch.why.${r.reason}`
    if (r.state === 'sent') toast(t('video.fetch.came', { name: r.text }))
    else toast(t('video.fetch.refused', { name: r.text, why: te(why) ? t(why) : reasonText(r.reason ?? '') }), 'warn')
  }
  useRecord().watch((ev) => { if (ev.type === 'picture' && ev.data) announceFetchResult(ev.data) })

  /** Returns a unique number for a Picture component, with which it requests a slot. */
  const frame = (): number => ++lastFrameID
  const track = (slot: number): MediaStreamTrack | undefined => session?.receivers[slot]?.track
  /** The track with the sound of a watched source. */
  const ear = (): MediaStreamTrack | undefined => session?.ear?.track
  /** The browser's reception statistics for a slot. */
  async function counted(slot: number): Promise<Counted | undefined> {
    const receiver = session?.receivers[slot]
    return receiver && count((await receiver.getStats()).values())
  }
  /** Sends this page's camera or screen. A null track stops it. */
  const send = (what: What, t: MediaStreamTrack | null): Promise<void> => session?.send(what, t) ?? Promise.resolve()
  const limit = (what: What, layer: number, bps: number): void => { void session?.limit(what, layer, bps) }
  /** Calls f after each new connection. */
  const whenReady = (f: () => void): void => { readyCallbacks.push(f) }

  return {
    sources, asked, nameOf, loaded, failed, connected, generation, slots, online,
    load, follow, hold, frame, track, ear, counted, send, limit, whenReady,
  }
})
