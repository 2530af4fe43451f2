import { defineStore } from 'pinia'
import { computed, markRaw, reactive, ref, shallowRef } from 'vue'
import { i18n } from '../i18n'
import { useLink } from '../session/link'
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

/** The minimum time to connect, and to recover after a break, before a new negotiation. */
const CONNECT_MS = 8000
const BROKEN_MS = 3000
const AGAIN_MS = 3000
/** The pause before a failed list of sources is read again. */
const LIST_AGAIN_MS = 5000
/** How long the connection stays after the last picture was closed. */
const IDLE_MS = 10000
const MOST = 20000

/** The sources of pictures, and one connection for those being watched. It is made when the first one is. */
export const useVideo = defineStore('video', () => {
  const link = useLink()
  const sources = shallowRef(new Map<ID, VideoSource>())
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
    return !s ? '' : s.kind === 'console' || s.kind === 'screen' ? `${s.name} · ${i18n.global.t(`video.${s.kind}`)}` : s.name
  }
  let session: PictureSession | undefined
  let holders = 0
  let followers = 0
  let stale = true
  let idle: ReturnType<typeof setTimeout> | undefined
  let frames = 0
  const ready: (() => void)[] = []

  async function load(): Promise<void> {
    stale = false
    listAgain.stop()
    try {
      const before = sources.value
      sources.value = new Map((await all<VideoSource>('/video/sources', MOST)).map((s) => [s.id, markRaw(s)]))
      failed.value = false
      loaded.value = true
      listAgain.done()
      slots.revive((id) => sources.value.get(id)?.online === true && !before.get(id)?.online)
    } catch {
      failed.value = stale = true
      listAgain.after(LIST_AGAIN_MS)
    }
  }
  const refresh = (): void => { stale = true; if (followers && link.up) void load() }
  const listAgain = new Again(refresh)
  /** Keeps the list of sources fresh until the returned function is called. */
  function follow(): () => void {
    followers++
    if (stale && link.up) void load()
    return () => { followers-- }
  }

  /** Keeps the connection open until the returned function is called. */
  function hold(): () => void {
    holders++
    clearTimeout(idle)
    if (!session && link.up) void negotiate()
    return () => {
      if (--holders) return
      clearTimeout(idle)
      idle = setTimeout(() => { if (!holders) close() }, IDLE_MS)
    }
  }
  function close(): void {
    again.stop()
    session?.close()
    session = undefined
    connected.value = false
  }

  const again = new Again(() => { if (session && link.up && !connected.value) void negotiate() })

  async function negotiate(): Promise<void> {
    if (typeof RTCPeerConnection === 'undefined') return
    close()
    const mine = session = new PictureSession()
    mine.pc.onconnectionstatechange = () => {
      if (session !== mine) return
      connected.value = mine.pc.connectionState === 'connected'
      if (connected.value) again.done()
      else if (mine.pc.connectionState !== 'connecting') again.after(BROKEN_MS)
    }
    generation.value++
    try {
      const sdp = await mine.offer()
      if (session !== mine) return
      const reply = await link.ask('video_offer', { sdp })
      if (session !== mine) return
      await mine.answer(String(reply.sdp))
      slots.renew()
      for (const f of ready) f()
      if (!connected.value) again.after(CONNECT_MS)
      whenBlind(mine.pc, () => { if (link.up) void negotiate() })
    } catch { if (session === mine) again.after(AGAIN_MS) }
  }

  link.on('up', () => { again.done(); refresh(); if (holders) void negotiate(); else close() })
  link.on('sources', refresh)
  link.on('video_slot', (m) => slots.take(m as unknown as VideoSlot))

  /** Tells the person who requested pictures by message that they arrive, or why not. */
  function fetched(r: PictureRequest): void {
    const { t, te } = i18n.global
    if (r.unit !== useSession().unit || r.state === 'asked') return
    const why = `video.fetch.why.${r.reason}`
    if (r.state === 'sent') toast(t('video.fetch.came', { name: r.text }))
    else toast(t('video.fetch.refused', { name: r.text, why: te(why) ? t(why) : r.reason ?? '' }), 'warn')
  }
  useRecord().watch((ev) => { if (ev.type === 'picture' && ev.data) fetched(ev.data) })

  /** A unique number for a frame that shows pictures. */
  const frame = (): number => ++frames
  const track = (slot: number): MediaStreamTrack | undefined => session?.receivers[slot]?.track
  const ear = (): MediaStreamTrack | undefined => session?.ear?.track
  async function counted(slot: number): Promise<Counted | undefined> {
    const receiver = session?.receivers[slot]
    return receiver && count((await receiver.getStats()).values())
  }
  const send = (what: What, t: MediaStreamTrack | null): Promise<void> => session?.send(what, t) ?? Promise.resolve()
  const limit = (what: What, layer: number, bps: number): void => { void session?.limit(what, layer, bps) }
  /** Calls f after each new connection. */
  const whenReady = (f: () => void): void => { ready.push(f) }

  return { sources, nameOf, loaded, failed, connected, generation, slots, online, load, follow, hold, frame, track, ear, counted, send, limit, whenReady }
})
