import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { useDuty } from '../../src/duty/store'
import { useRecord } from '../../src/record/store'
import { useReports } from '../../src/reports/store'
import { useSession } from '../../src/session/store'
import type { Me } from '../../src/wire/types'

afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('asks again by itself for the one list that a busy node did not give', async () => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  let [busy, requests] = [true, [] as string[]]
  vi.stubGlobal('fetch', (url: string) => {
    requests.push(url)
    if (!url.includes('/alerts')) return Promise.resolve(new Response('{"items":[]}'))
    return Promise.resolve(busy ? new Response('', { status: 503 }) : new Response('{"items":[{"id":"a"}]}'))
  })
  const record = useRecord()
  await record.load()
  expect([record.loaded, !!record.failed]).toEqual([false, true])
  ;[busy, requests] = [false, []]
  await vi.advanceTimersByTimeAsync(3000)
  await vi.waitFor(() => expect([record.loaded, record.failed, record.alerts.size]).toEqual([true, undefined, 1]))
  expect(requests).toEqual(['/api/v1/alerts?open=1'])
})

it('asks again for the open incidents and the waiting reports', async () => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere'] } as unknown as Me
  let busy = true
  vi.stubGlobal('fetch', (url: string) => {
    if (!/incidents\?|report-chains/.test(url)) return Promise.resolve(new Response('{"items":[]}'))
    return Promise.resolve(busy ? new Response('', { status: 503 }) : new Response('{"items":[{"id":"a","incident":"a"}]}'))
  })
  const [duty, reports] = [useDuty(), useReports()]
  await useRecord().load()
  await vi.advanceTimersByTimeAsync(60_000)
  busy = false
  await vi.advanceTimersByTimeAsync(3000)
  await vi.waitFor(() => expect([duty.incidents.size, reports.chains.size]).toEqual([1, 1]))
})
