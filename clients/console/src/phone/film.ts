import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import { useLink } from '../session/link'
import { openCamera, otherCamera } from '../video/camera'
import { PictureSession } from '../video/session'
import { Again } from '../wire/again'
import { whenBlind } from '../wire/peer'
import type { Num } from '../wire/types'

const CONNECT_MS = 8000
const AGAIN_MS = 3000

/** The phone's camera: seen here, and live by a group if its user wants that. */
export const useFilm = defineStore('phone_film', () => {
  const link = useLink()
  const stream = shallowRef<MediaStream>()
  const live = ref<Num>()
  const fault = ref('')
  let session: PictureSession | undefined

  /** Opens the camera; it stays open, and seen by nobody else, until close. */
  async function open(): Promise<void> {
    fault.value = ''
    try { stream.value = await openCamera() } catch (err) { fault.value = (err as Error).name === 'NotAllowedError' ? 'denied' : 'missing' }
  }
  async function turn(): Promise<void> {
    const track = stream.value?.getVideoTracks()[0]
    if (!track) return
    const which = await otherCamera(track)
    track.stop()
    try { stream.value = await openCamera(which) } catch { await open() }
    await session?.send('camera', stream.value?.getVideoTracks()[0] ?? null)
  }
  function close(): void {
    if (live.value) return
    for (const t of stream.value?.getTracks() ?? []) t.stop()
    stream.value = undefined
  }

  async function show(group: Num): Promise<void> { live.value = group; await negotiate() }
  function hide(): void {
    again.stop()
    link.tell('unfilm', { what: 'camera' })
    session?.close()
    session = live.value = undefined
  }
  const again = new Again(() => { if (live.value && link.up) void negotiate() })
  async function negotiate(): Promise<void> {
    session?.close()
    const mine = session = new PictureSession(0)
    mine.pc.onconnectionstatechange = () => { if (session === mine && ['failed', 'disconnected'].includes(mine.pc.connectionState)) again.after(AGAIN_MS) }
    try {
      const reply = await link.ask('video_offer', { sdp: await mine.offer() })
      if (session !== mine) return
      await mine.answer(String(reply.sdp))
      await mine.send('camera', stream.value?.getVideoTracks()[0] ?? null)
      await link.ask('film', { what: 'camera', groups: [live.value] })
      fault.value = ''
      whenBlind(mine.pc, () => { if (link.up && live.value) void negotiate() })
    } catch (err) {
      fault.value = (err as { reason?: string }).reason ?? 'internal'
      if (session === mine) again.after(CONNECT_MS)
    }
  }
  link.on('up', () => { if (live.value) void negotiate() })
  link.on('video_rate', (m) => { if (m.what === 'camera') void session?.limit('camera', Number(m.layer), Number(m.bps)) })
  return { stream, live, fault, open, turn, close, show, hide }
})
