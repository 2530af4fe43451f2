import type { Held } from '../floor/keys'

// The part of Web Bluetooth that a talk button needs: TypeScript does not know it.
interface Characteristic extends EventTarget { value?: DataView; startNotifications(): Promise<Characteristic> }
interface Service { getCharacteristic(id: number): Promise<Characteristic> }
interface Device extends EventTarget {
  name?: string; gatt: { connected: boolean; connect(): Promise<{ getPrimaryService(id: number): Promise<Service> }>; disconnect(): void }
}
interface Bluetooth { requestDevice(o: unknown): Promise<Device> }
const bluetooth = (): Bluetooth | undefined => (navigator as unknown as { bluetooth?: Bluetooth }).bluetooth

// The Bluetooth IDs under which a talk button reports its state. Its presses count as the input 'pedal'.
const SERVICE = 0xffe0
const CHARACTERISTIC = 0xffe1
const RECONNECT_MS = 2000

export const buttonPossible = (): boolean => !!bluetooth()

/** Whether the talk button is down: it sends 1 and 0, as a number or as a character. */
export const buttonDown = (data: DataView | undefined): boolean => !!data?.byteLength && data.getUint8(0) !== 0 && data.getUint8(0) !== 0x30

/** Lets the user choose a Bluetooth LE talk button and listens to it. Returns a function that stops listening. */
export async function followButton(held: Held, onState: (name: string, connected: boolean) => void): Promise<() => void> {
  const device = await bluetooth()!.requestDevice({ filters: [{ services: [SERVICE] }] })
  const name = device.name ?? 'PTT'
  let stopped = false
  const connect = async (): Promise<void> => {
    const button = await (await (await device.gatt.connect()).getPrimaryService(SERVICE)).getCharacteristic(CHARACTERISTIC)
    button.addEventListener('characteristicvaluechanged', () => { if (buttonDown(button.value)) held.press('pedal'); else held.release('pedal') })
    await button.startNotifications()
    onState(name, true)
  }
  const reconnect = (): void => { if (!stopped) void connect().catch(() => setTimeout(reconnect, RECONNECT_MS)) }
  device.addEventListener('gattserverdisconnected', () => {
    if (stopped) return
    held.release('pedal') // a disconnected button can't report its release
    onState(name, false)
    setTimeout(reconnect, RECONNECT_MS)
  })
  const stop = (): void => { stopped = true; held.release('pedal'); device.gatt.disconnect() }
  await connect().catch((err: unknown) => { stop(); throw err })
  return stop
}

/** Limits the talk time, because an accidental press of a headset's button goes unnoticed. */
const MAX_HEADSET_TALK_MS = 60000

/**
 * Uses a headset's play button as the talk key: one press starts talking, the next one stops. Browsers report the
 * button only during playback, so silence is played in a loop. Returns a function that stops listening.
 */
export function followHeadset(held: Held): () => void {
  const silence = new Audio(URL.createObjectURL(new Blob([silentWAV(10)], { type: 'audio/wav' })))
  silence.loop = true
  let limit: ReturnType<typeof setTimeout> | undefined
  const press = (): void => {
    clearTimeout(limit)
    void silence.play().catch(() => undefined) // the browser has paused it
    if (held.has('headset')) { held.release('headset'); return }
    held.press('headset')
    limit = setTimeout(() => held.release('headset'), MAX_HEADSET_TALK_MS)
  }
  const setHandler = (f: (() => void) | null) => { for (const action of ['play', 'pause'] as const) navigator.mediaSession?.setActionHandler(action, f) }
  setHandler(press)
  void silence.play().catch(() => undefined)
  return () => {
    setHandler(null)
    clearTimeout(limit)
    held.release('headset')
    silence.pause()
    URL.revokeObjectURL(silence.src)
  }
}

/** A WAV file without a sound: 8 kHz, 8 bits. */
function silentWAV(seconds: number): ArrayBuffer {
  const n = seconds * 8000
  const out = new DataView(new ArrayBuffer(44 + n))
  const text = (at: number, s: string) => [...s].forEach((c, i) => out.setUint8(at + i, c.charCodeAt(0)))
  const uint32 = (at: number, v: number) => out.setUint32(at, v, true)
  text(0, 'RIFF')
  uint32(4, 36 + n) // size of the rest of the file
  text(8, 'WAVEfmt ')
  uint32(16, 16) // size of the format chunk
  uint32(20, 0x10001) // PCM, one channel
  uint32(24, 8000) // samples per second
  uint32(28, 8000) // bytes per second
  uint32(32, 0x80001) // one byte per frame, 8 bits per sample
  text(36, 'data')
  uint32(40, n)
  new Uint8Array(out.buffer, 44).fill(128) // the zero level of unsigned samples
  return out.buffer
}
