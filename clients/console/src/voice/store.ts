import { defineStore } from 'pinia'
import { computed, markRaw, ref, watch } from 'vue'
import { useLink } from '../session/link'
import { useSettings } from '../ui/settings'
import { Again } from '../wire/again'
import { whenBlind } from '../wire/peer'
import { WireError } from '../wire/http'
import type { Stream, Talk } from '../wire/types'
import { MediaSession } from './session'
import { Player } from './player'
import { watchSilence } from './silence'
import type { Hearing } from './slots'
import { SLOTS, route } from './slots'
import { Spare } from './spare'
import { Tones } from './tones'

/** The minimum time for a connection to come up. */
const CONNECT_MS = 6000
/** The pauses after the server has refused an offer, and after a lost connection. */
const REFUSED_MS = 2000
const LOST_MS = 300

export type MicState = 'unknown' | 'ready' | 'denied' | 'missing' | 'lost' | 'insecure' | 'busy'

/** The speech of this page: one connection, its slots, the microphone, and their faults. */
export const useVoice = defineStore('voice', () => {
  const link = useLink()
  const settings = useSettings()
  const connected = ref(false)
  const connectedAt = ref(0)
  /** This node has no speech service for browsers. */
  const absent = ref(false)
  const mic = ref<MicState>('unknown')
  const autoplayBlocked = ref(false)
  /** The label of an audio device that has disappeared, or ''. */
  const unplugged = ref('')
  const outputs = ref<MediaDeviceInfo[]>([])
  const inputs = ref<MediaDeviceInfo[]>([])
  /** The speech that each of the connection's fixed audio streams carries now, or null. */
  const slots = ref<(Stream | null)[]>(Array<Stream | null>(SLOTS).fill(null))
  /** The microphone is on the air but delivers nothing. */
  const silent = ref(false)
  /** Other talkers are played more quietly. */
  const ducking = ref(false)
  const speaking = ref(false)
  /** How much speech goes into a packet, in ms; 0: the usual 20. Fewer packets cost a thin link less. */
  const packet = ref(0)
  /** How many slots the next connection has. */
  const slotCount = ref(SLOTS)
  const tones = markRaw(new Tones())
  /** Gives the volume and the stereo side with which a conversation is played. */
  let hearing: (talk: Talk) => Hearing | undefined = () => undefined
  let player: Player | undefined
  let session: MediaSession | undefined
  /** Prepares the next connection's offer while the link is down, so that speech is back sooner. */
  const spare = new Spare(() => new MediaSession(slotCount.value, (slot, t) => {
    player ??= new Player((b) => { autoplayBlocked.value = b })
    player.attach(slot, t)
  }))
  let micTrack: MediaStreamTrack | undefined
  let onAir = false
  let reportLoss: (cause: string) => void = () => undefined

  const secure = window.isSecureContext && !!navigator.mediaDevices
  /** true, or the reason why the user can't talk. */
  const canTalk = computed<true | string>(() => {
    if (!link.up) return 'link_lost'
    if (mic.value !== 'ready') return 'mic_' + mic.value
    if (connected.value) return true
    return absent.value ? 'media_absent' : 'media_down'
  })

  async function openMic(): Promise<void> {
    if (!secure) { mic.value = 'insecure'; return }
    micTrack?.stop()
    micTrack = undefined
    const audio: MediaTrackConstraints = {
      channelCount: 1, echoCancellation: settings.echo, noiseSuppression: settings.noise, autoGainControl: settings.gain,
      ...(settings.mic ? { deviceId: { ideal: settings.mic } } : {}),
    }
    try {
      const newTrack = (await navigator.mediaDevices.getUserMedia({ audio })).getAudioTracks()[0]
      newTrack.onended = () => { mic.value = 'lost'; void session?.air(null); reportLoss('mic_lost') }
      micTrack = newTrack
      mic.value = 'ready'
      unplugged.value = ''
      tones.prepare() // a page with an open microphone may sound without a click
      if (onAir) void session?.air(newTrack)
    } catch (err) {
      const name = (err as DOMException).name
      if (name === 'NotFoundError' || name === 'OverconstrainedError') mic.value = 'missing'
      else mic.value = name === 'NotReadableError' ? 'busy' : 'denied'
    }
    await refreshDevices()
  }

  async function refreshDevices(): Promise<void> {
    if (!secure) return
    const list = await navigator.mediaDevices.enumerateDevices()
    const findRemoved = (before: MediaDeviceInfo[], kind: string) =>
      before.find((d) => d.deviceId && d.label && !list.some((n) => n.kind === kind && n.deviceId === d.deviceId))
    const missing = findRemoved(outputs.value, 'audiooutput') ?? findRemoved(inputs.value, 'audioinput')
    if (missing) unplugged.value = missing.label
    else if (unplugged.value && list.some((d) => d.label === unplugged.value)) unplugged.value = ''
    outputs.value = list.filter((d) => d.kind === 'audiooutput')
    inputs.value = list.filter((d) => d.kind === 'audioinput')
  }

  async function onDeviceChange(): Promise<void> {
    await refreshDevices()
    if ((mic.value === 'lost' || mic.value === 'missing') && inputs.value.length) await openMic()
  }

  let stopSilenceWatch: () => void = () => undefined
  /** Starts or stops sending the microphone. `byKey`: the user means to speak, so silence is reported. */
  function air(on: boolean, byKey = false): void {
    onAir = speaking.value = on
    void session?.air(on && micTrack ? micTrack : null)
    stopSilenceWatch()
    stopSilenceWatch = on
      ? watchSilence(async () => ({ muted: !!micTrack?.muted, level: byKey ? await session?.level().catch(() => undefined) : undefined }), setSilent)
      : () => undefined
  }
  function setSilent(isSilent: boolean): void {
    if (isSilent && !silent.value) tones.sound('nobody') // the "nobody hears you" tone
    silent.value = isSilent
  }

  // Again is a retry timer with backoff: after() arms it, and done() cancels it and resets the backoff.
  const reconnect = new Again(() => { if (session && link.up && !connected.value) void negotiate() })

  async function negotiate(): Promise<void> {
    if (typeof RTCPeerConnection === 'undefined') return
    reconnect.stop()
    session?.close()
    connected.value = false
    clearSlots()
    const { session: created, offer } = spare.take()
    session = created
    try {
      const reply = await link.ask('offer', { sdp: await offer, ...(packet.value ? { ptime: packet.value } : {}) })
      if (session !== created) return
      await created.answer(String(reply.sdp))
      if (onAir && micTrack) void created.air(micTrack)
      if (!connected.value) reconnect.after(CONNECT_MS)
      // Start again if the browser finds no ICE candidate in time.
      whenBlind(created.pc, () => { if (link.up) void negotiate() })
    } catch (err) {
      if (session !== created) return
      absent.value = err instanceof WireError && err.reason === 'no_media_service'
      if (!absent.value) reconnect.after(REFUSED_MS) // a missing service doesn't appear by itself
    }
    apply()
  }

  function clearSlots(): void { slots.value = Array<Stream | null>(SLOTS).fill(null) }
  /** Sets each slot's volume and stereo side. */
  function apply(): void { player?.apply(route(slots.value, hearing, ducking.value)) }

  function start(hearingOf: (talk: Talk) => Hearing | undefined, onLost: (cause: string) => void): void {
    hearing = hearingOf
    reportLoss = onLost
    void openMic()
    if (secure) navigator.mediaDevices.ondevicechange = () => void onDeviceChange()
    void applySinks()
  }

  let linkWasUp = false
  // greeted: our hello is sent. The offer follows at once, without waiting for the server's welcome.
  link.on('greeted', () => { absent.value = false; reconnect.done(); void negotiate() })
  link.on('up', () => { linkWasUp = true })
  link.on('down', (m) => {
    connected.value = false
    clearSlots()
    apply()
    if (linkWasUp && m.reason !== 'stopped' && typeof RTCPeerConnection !== 'undefined') spare.prepare()
    linkWasUp = false // further failed attempts need no new offer
  })
  link.on('media', (m) => {
    connected.value = m.connected === true
    if (connected.value) { connectedAt.value = performance.now(); reconnect.done() }
    else { reportLoss('media_down'); if (session) reconnect.after(LOST_MS) }
  })
  link.on('slot', (m) => {
    const slot = Number(m.slot)
    if (!(slot >= 0 && slot < SLOTS)) return
    slots.value[slot] = (m.stream as Stream | null | undefined) ?? null
    apply()
  })

  /** Routes speech, tones and the alarm to the chosen output devices. */
  async function applySinks(): Promise<void> {
    player ??= new Player((b) => { autoplayBlocked.value = b })
    await player.setSink(settings.speaker)
    await tones.setSink(settings.speaker)
    await tones.setSecondSink(settings.alarm)
  }
  watch(() => [settings.speaker, settings.alarm], () => void applySinks())
  watch(() => [settings.mic, settings.echo, settings.noise, settings.gain], () => { if (mic.value === 'ready') void openMic() })
  watch(ducking, apply)
  watch(packet, () => { if (session && link.up) void negotiate() })
  /** The open microphone. On an iPhone a second one would silence it, so recordings use this one, too. */
  const microphone = (): MediaStreamTrack | undefined => micTrack
  const packetsSent = async (): Promise<number> => await session?.packetsSent() ?? 0

  async function unblock(): Promise<void> {
    await tones.unblock()
    await player?.unblock()
    autoplayBlocked.value = false
  }

  function stop(): void {
    air(false)
    reconnect.stop()
    session?.close()
    session = undefined
    spare.drop()
    micTrack?.stop()
    micTrack = undefined
    mic.value = 'unknown'
    connected.value = false
    player?.stop()
    tones.stopAlarm()
  }

  return {
    connected, connectedAt, packet, slotCount, microphone, absent, mic, autoplayBlocked, unplugged, outputs, inputs, slots, silent, ducking, speaking,
    secure, canTalk, tones, openMic, air, apply, start, stop, unblock, packetsSent,
  }
})
