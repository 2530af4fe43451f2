import type { Held } from '../floor/keys'

// The part of Web Bluetooth that a talk button needs: TypeScript does not know it.
interface Characteristic extends EventTarget { value?: DataView; startNotifications(): Promise<Characteristic> }
interface Service { getCharacteristic(id: number): Promise<Characteristic> }
interface Device extends EventTarget {
  name?: string; gatt: { connected: boolean; connect(): Promise<{ getPrimaryService(id: number): Promise<Service> }>; disconnect(): void }
}
interface Bluetooth { requestDevice(o: unknown): Promise<Device> }
const bluetooth = (): Bluetooth | undefined => (navigator as unknown as { bluetooth?: Bluetooth }).bluetooth

const SERVICE = 0xffe0
const CHARACTERISTIC = 0xffe1
const AGAIN_MS = 2000

export const buttonPossible = (): boolean => !!bluetooth()

/** Whether the talk button is down: it sends 1 and 0, as a number or as a character. */
export const buttonDown = (data: DataView | undefined): boolean => !!data?.byteLength && data.getUint8(0) !== 0 && data.getUint8(0) !== 0x30

/** Lets the person choose a talk button (Bluetooth LE), and follows it; gives back how to stop. */
export async function followButton(held: Held, tell: (name: string, there: boolean) => void): Promise<() => void> {
  const device = await bluetooth()!.requestDevice({ filters: [{ services: [SERVICE] }] })
  const name = device.name ?? 'PTT'
  let stopped = false
  const connect = async (): Promise<void> => {
    const button = await (await (await device.gatt.connect()).getPrimaryService(SERVICE)).getCharacteristic(CHARACTERISTIC)
    button.addEventListener('characteristicvaluechanged', () => { if (buttonDown(button.value)) held.press('pedal'); else held.release('pedal') })
    await button.startNotifications()
    tell(name, true)
  }
  const again = (): void => { if (!stopped) void connect().catch(() => setTimeout(again, AGAIN_MS)) }
  device.addEventListener('gattserverdisconnected', () => {
    if (stopped) return
    held.release('pedal') // its release would never be heard
    tell(name, false)
    setTimeout(again, AGAIN_MS)
  })
  const stop = (): void => { stopped = true; held.release('pedal'); device.gatt.disconnect() }
  await connect().catch((err: unknown) => { stop(); throw err })
  return stop
}

/** Nobody notices that a headset's key was pressed once more than meant. */
const LONGEST_MS = 60000

/**
 * Takes the play button of a headset for the talk key: one press begins, the next one ends. Browsers tell of it only
 * while a recording plays, so that silence is played; gives back how to stop.
 */
export function followHeadset(held: Held): () => void {
  const silence = new Audio(URL.createObjectURL(new Blob([quiet(10)], { type: 'audio/wav' })))
  silence.loop = true
  let limit: ReturnType<typeof setTimeout> | undefined
  const press = (): void => {
    clearTimeout(limit)
    void silence.play().catch(() => undefined) // the browser has paused it
    if (held.has('headset')) { held.release('headset'); return }
    held.press('headset')
    limit = setTimeout(() => held.release('headset'), LONGEST_MS)
  }
  const set = (f: (() => void) | null) => { for (const action of ['play', 'pause'] as const) navigator.mediaSession?.setActionHandler(action, f) }
  set(press)
  void silence.play().catch(() => undefined)
  return () => { set(null); clearTimeout(limit); held.release('headset'); silence.pause(); URL.revokeObjectURL(silence.src) }
}

/** A WAV file without a sound: 8 kHz, 8 bits. */
function quiet(seconds: number): ArrayBuffer {
  const n = seconds * 8000
  const out = new DataView(new ArrayBuffer(44 + n))
  const text = (at: number, s: string) => [...s].forEach((c, i) => out.setUint8(at + i, c.charCodeAt(0)))
  const whole = (at: number, v: number) => out.setUint32(at, v, true)
  text(0, 'RIFF'); whole(4, 36 + n); text(8, 'WAVEfmt ')
  whole(16, 16); whole(20, 0x10001); whole(24, 8000); whole(28, 8000); whole(32, 0x80001); text(36, 'data'); whole(40, n)
  new Uint8Array(out.buffer, 44).fill(128)
  return out.buffer
}
