import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { linesOf } from '../../src/duty/lines'
import { shiftBegan } from '../../src/positions/shift'
import ShiftLog from '../../src/positions/ShiftLog.vue'
import { useSession } from '../../src/session/store'
import type { Alert, Handover, Me, Message } from '../../src/wire/types'
import { show } from './page'

afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('keeps an open duty log up to date, or says that it is old', async () => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  const plea: { read_by?: string } = {}
  const messages = [{ id: 'a', from: 10002, to: [10100], text: '救命', precedence: 'routine', at: 1, plea }]
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(JSON.stringify({ messages }))))
  const hide = show(ShiftLog, { position: { number: 10901, name: '值班席' } })
  await vi.waitFor(() => expect(document.body.textContent).toContain('救命 · 无人接手'))
  plea.read_by = 'wang'
  await vi.advanceTimersByTimeAsync(15_000)
  await vi.waitFor(() => expect(document.body.textContent).toContain('救命 · wang 已接手'))
  const workingFetch = fetch
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('', { status: 400 })))
  await vi.advanceTimersByTimeAsync(15_000)
  await vi.waitFor(() => expect(document.body.textContent).toContain('日志未能更新'))
  vi.stubGlobal('fetch', workingFetch)
  await vi.advanceTimersByTimeAsync(15_000)
  await vi.waitFor(() => expect(document.body.textContent).not.toContain('日志未能更新'))
  hide()
})

it('begins a shift at the hand-over, and not at a reconnection', () => {
  const HOUR = 3600e3
  const began = (...steps: [number, string, string][]) =>
    shiftBegan(steps.map(([hour, from, to]) => ({ at: hour * HOUR, from, to }) as Handover).reverse(), 60 * HOUR) / HOUR
  expect(began([40, '', 'wang'], [50, 'wang', 'li'], [52, 'li', 'li'], [55, 'li', ''], [55.1, '', 'li'])).toBe(50)
  expect(began([40, '', 'li'], [45, 'li', 'wang'], [49, 'wang', ''], [50, '', 'li'], [55, 'li', ''])).toBe(50)
  expect(began([30, '', 'li'], [40, 'li', ''], [50, '', 'li'])).toBe(50)
  expect(began([1, '', 'li'])).toBe(12)
})

it('lists the taking and the end of an alert at their own times', () => {
  setActivePinia(createPinia())
  const alerts = [{
    id: 'a', unit: 10002, state: 'cleared', raised: 10, acked_at: 20, acked_by: 'li', cleared_at: 30, cleared_by: 'wang', result: '已救出',
  } as Alert]
  expect(linesOf({ alerts }).map((l) => l.at)).toEqual([10, 20, 30])
  expect(linesOf({ alerts, from: 15, to: 25 })).toMatchObject([{ at: 20, by: 'li' }])
  expect(linesOf({ alerts, from: 25, to: 35 })).toMatchObject([{ by: 'wang', text: expect.stringContaining('已救出') as string }])
})

it('gives an order’s message no count beside that of its order', () => {
  setActivePinia(createPinia())
  const message = { id: 'm', from: 10001, to: [10100], at: 1, text: '立即转移', sign: true } as Message
  const textOf = (m: Message) => linesOf({ messages: [m] })[0].text
  expect(textOf(message)).toMatch(/立即转移 · /)
  expect(textOf({ ...message, order: 'o' })).toMatch(/立即转移$/)
})
