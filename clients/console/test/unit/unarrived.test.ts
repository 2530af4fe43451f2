import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { watch } from 'vue'
import { useRecord } from '../../src/record/store'
import { useReports } from '../../src/reports/store'
import { useUnarrived } from '../../src/reports/unarrived'
import { useSession } from '../../src/session/store'
import type { Me } from '../../src/wire/types'

afterEach(() => { vi.clearAllTimers(); vi.useRealTimers(); vi.unstubAllGlobals() })

it('knows that a report has not arrived before it shows a chain that is ahead of the events', async () => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  let signed = false
  vi.stubGlobal('fetch', (url: string) => {
    const items = signed && url.includes('/unarrived-reports') ? [{ report: 'r', incident: 'x', signed: 1 }] : []
    return Promise.resolve(new Response(JSON.stringify({ items, chain: { sent: 1 } })))
  })
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['replay_all'] } as unknown as Me
  useRecord().loaded = true
  const [reports, unarrived] = [useReports(), useUnarrived()]
  await vi.waitFor(() => expect(unarrived.known).toBe(true))
  signed = true
  const listedWhenShown: boolean[] = []
  watch(() => reports.shown, (x) => x && listedWhenShown.push(!!unarrived.of('x')), { flush: 'sync' })
  reports.chosen = 'x'
  await vi.waitFor(() => expect(listedWhenShown[0]).toBe(true))
})
