import { onScopeDispose, ref, shallowRef } from 'vue'
import { remembered } from '../ui/settings'
import { del, get, post, query, WireError } from '../wire/http'
import type { MumbleDevices, MumbleLink } from '../wire/types'
import { words } from './words'

const POLL_MS = 5000
const LINK_KEY = 'guantong.mumble'

const explain = (err: unknown): string =>
  (err instanceof WireError && err.reason === 'too_many_mumble_devices' ? words.value.too_many : words.value.failed)

/** A person's Mumble apps, while the calling component exists. Without a unit they are the user's own. */
export function useMumbleDevices(unit?: number) {
  const [devices, link] = [shallowRef<MumbleDevices>(), shallowRef<MumbleLink>()]
  const failed = ref('')

  async function read(): Promise<void> {
    devices.value = await get<MumbleDevices>(`/mumble/devices${query({ unit })}`).catch(() => devices.value)
    if (!unit && devices.value) keepLink(devices.value)
  }
  /** An enrolled phone keeps its own link, since the apps don't. The link ends with the phone. */
  function keepLink({ items }: MumbleDevices): void {
    const [own, last] = [items?.find((d) => d.this_phone), link.value ?? remembered<Partial<MumbleLink>>(LINK_KEY, {})]
    if (own && own.id === last.id) {
      link.value = last as MumbleLink
      localStorage.setItem(LINK_KEY, JSON.stringify(last))
    } else {
      localStorage.removeItem(LINK_KEY)
    }
  }
  async function change(work: () => Promise<void>): Promise<void> {
    failed.value = await work().then(() => '', explain)
    await read()
  }
  const make = (name: string) => change(async () => {
    link.value = await post<MumbleLink>('/mumble/devices', { unit, name })
  })
  const revoke = (id: string) => change(async () => {
    await del(`/mumble/devices/${id}`)
    if (link.value?.id === id) link.value = undefined
  })

  void read()
  const timer = setInterval(() => { if (devices.value?.items?.length && !document.hidden) void read() }, POLL_MS)
  onScopeDispose(() => { clearInterval(timer) })
  return { devices, link, failed, make, revoke }
}
