import { afterEach, expect, it, vi } from 'vitest'
import { overtakingAlerts } from '../../src/record/behind'
import { setServerTime } from '../../src/ui/time'
import type { Alert, Event } from '../../src/wire/types'

afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('shows an alert ahead of a backlog, and says so until that is over', async () => {
  vi.useFakeTimers()
  setServerTime(Date.now())
  const taken = { id: 'a', state: 'acknowledged', stage: 0 } as Alert
  vi.stubGlobal('fetch', async () => ({ ok: true, text: async () => JSON.stringify({ items: [taken] }) }))
  const alerts = new Map<string, Alert>()
  const { behind, admit } = overtakingAlerts(alerts, (ev) => alerts.set(ev.key, ev.data as Alert))
  const at = Date.now() - 20000
  for (let i = 0; i < 1000; i++) admit({ type: 'unit', at } as Event)
  await vi.advanceTimersByTimeAsync(1)
  expect([behind.value, alerts.get('a')]).toEqual([true, taken])
  expect(admit({ type: 'alert', key: 'a', at, data: { ...taken, state: 'raised' } } as Event)).toBe(false)
  expect(admit({ type: 'alert', key: 'a', at, data: taken } as Event)).toBe(true)
  await vi.advanceTimersByTimeAsync(5000)
  expect(behind.value).toBe(false)
})
