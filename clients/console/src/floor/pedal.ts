import type { Held } from './keys'

/** Whether this browser can read a pedal directly (WebHID). */
export const pedalPossible = (): boolean => 'hid' in navigator

/** Whether a report means "pressed". Pedals send one bit for each switch; all bits are 0 when released. */
export function pedalDown(data: DataView): boolean {
  for (let i = 0; i < data.byteLength; i++) if (data.getUint8(i) !== 0) return true
  return false
}

/** Opens every pedal allowed earlier, also when plugged in later. Returns a function that stops it. */
export async function listenPedals(held: Held, changed: (reportNames: string[]) => void): Promise<() => void> {
  if (!pedalPossible()) return () => undefined
  const open = new Map<HIDDevice, () => void>()
  const down = new Set<HIDDevice>()
  /** With several pedals, the last release ends the press. */
  const setPressed = (d: HIDDevice, on: boolean) => {
    if (on) { down.add(d); held.press('pedal') } else if (down.delete(d) && down.size === 0) held.release('pedal')
  }
  const reportNames = () => changed([...open.keys()].map((d) => d.productName || 'HID'))
  const attach = async (d: HIDDevice) => {
    if (open.has(d)) return
    try { if (!d.opened) await d.open() } catch { return }
    const report = (e: HIDInputReportEvent) => setPressed(d, pedalDown(e.data))
    d.addEventListener('inputreport', report)
    open.set(d, () => d.removeEventListener('inputreport', report))
    reportNames()
  }
  const plugged = (e: HIDConnectionEvent) => void attach(e.device)
  const unplugged = (e: HIDConnectionEvent) => {
    open.get(e.device)?.()
    open.delete(e.device)
    setPressed(e.device, false)
    reportNames()
  }
  navigator.hid.addEventListener('connect', plugged)
  navigator.hid.addEventListener('disconnect', unplugged)
  for (const d of await navigator.hid.getDevices()) await attach(d)
  return () => {
    navigator.hid.removeEventListener('connect', plugged)
    navigator.hid.removeEventListener('disconnect', unplugged)
    for (const off of open.values()) off()
    held.release('pedal')
  }
}

/** Lets the person choose a pedal. Browsers block foot switches that act as keyboards. */
export async function choosePedal(): Promise<boolean> {
  const chosen = await navigator.hid.requestDevice({ filters: [] })
  return chosen.length > 0
}
