import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { nextTick, reactive } from 'vue'
import { useCalls } from '../../src/calls/store'
import { useDeliveries } from '../../src/delivery/store'
import { useOrderRow } from '../../src/groups/order_row'
import MissingNames from '../../src/groups/MissingNames.vue'
import OrderCalls from '../../src/groups/OrderCalls.vue'
import OrderEntries from '../../src/groups/OrderEntries.vue'
import OrderHistory from '../../src/groups/OrderHistory.vue'
import { useOrdered } from '../../src/groups/ordered'
import { confirmed, how, openOrders } from '../../src/groups/orders'
import { useQueue } from '../../src/queue/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { question } from '../../src/ui/ask'
import { UNDO_MS } from '../../src/ui/undo'
import type { Me, QueueKind, RollCall, RollEntry, SiteInfo, Summary } from '../../src/wire/types'
import { at, everyAt, serveQueue, show, showQueue } from './page'

const order = (id: string, start: number, called: RollEntry[], end = 0): RollCall =>
  ({ id, group: 10001, lines: 1, by: 'zhang', node: 'a', start, end, called, order: '撤离' })

let requests: string[]
beforeEach(() => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['admit_call', 'talk_anywhere'] } as unknown as Me
  requests = []
  vi.stubGlobal('fetch', (url: string, { method }: RequestInit) => {
    if (method === 'POST') requests.push(url)
    return Promise.resolve(new Response('{}'))
  })
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

const serveOrder = (kind: QueueKind, count: number, total: number) =>
  serveQueue([{ kind, object: 'order', key: 'a', count, total }])

async function showOrder(r: RollCall, open: number, total: number): Promise<() => void> {
  useRecord().rollcalls.set(r.id, r)
  await serveOrder('order', open, total)
  return showQueue(useOrderRow)
}

describe('orders to evacuate', () => {
  it('sorts the open orders, and those who have confirmed', () => {
    const waiting = order('a', 1, [{ unit: 1, state: 'waiting' }])
    const late = order('b', 2, [
      { unit: 1, state: 'silent' }, { unit: 2, state: 'answered', at: 9, how: 'key' }, { unit: 3, state: 'answered', at: 5, how: 'word:li' },
    ])
    const ended = order('c', 3, [{ unit: 1, state: 'silent' }], 4)
    expect(openOrders([waiting, late, ended]).map((r) => r.id)).toEqual(['b', 'a'])
    expect(confirmed(late).map((e) => e.unit)).toEqual([3, 2])
    expect(how(confirmed(late)[0])).toEqual({ by: 'word', user: 'li' })
  })
  it('asks before ending for everybody, with the number of missing people', async () => {
    const hide = await showOrder(order('a', 1, [{ unit: 1, state: 'silent' }, { unit: 2, state: 'waiting' }, { unit: 3, state: 'answered' }]), 2, 3)
    at('order-end').click()
    expect(requests).toEqual([])
    expect(question.value!.text).toContain('3 人中 2 人未确认')
    question.value!.answer(true)
    await vi.waitFor(() => expect(requests).toEqual(['/api/v1/roll-calls/a/stop']))
    hide()
  })
  it('has buttons only for the chosen name, and lets a confirmation be undone', async () => {
    vi.useFakeTimers()
    const hide = await showOrder(order('a', 1, [{ unit: 1, state: 'silent' }, { unit: 2, state: 'silent' }]), 2, 2)
    expect(at('order-reached')).toBeNull()
    for (const undone of [true, false]) {
      everyAt('order-missing')[1].click()
      await vi.advanceTimersByTimeAsync(1)
      expect(everyAt('order-reached').map((b) => b.textContent)).toEqual(['代确认'])
      at('order-reached').click()
      await nextTick()
      if (undone) at('undo').click()
      await vi.advanceTimersByTimeAsync(UNDO_MS)
      expect(requests).toEqual(undone ? [] : ['/api/v1/orders/a/reached'])
    }
    hide()
  })
  it("says first that it doesn't reach a township, and keeps its row until it is called off", async () => {
    const r = { ...order('a', Date.now(), [{ unit: 1, state: 'waiting' }]), until_called_off: true }
    const unreached: Summary['unreached'] = [{ site: 2, name: '山顶乡', reason: 'link_down', advice: 'call_site' }]
    useDeliveries().summaries.set('a', { id: 'a', state: 'unreachable', done: false, people: {}, sites: { unreachable: 1 }, unreached })
    const hide = await showOrder(r, 1, 1)
    expect(at('order-a').querySelector('.line')!.textContent).toMatch(/^现在送不到山顶乡.*1 人中 1 人未确认/)
    useRecord().rollcalls.set('a', { ...r, end: 1 })
    await serveOrder('standing', 1, 1)
    expect(at('order-a').querySelector('.next')!.textContent).toBe('解除')
    useRecord().rollcalls.set('a', { ...r, end: 1, called_off: 2 })
    await serveQueue()
    expect(at('order-a')).toBeNull()
    hide()
  })
  it("has a row only for the server's item, or while the queue can't be read", async () => {
    const hide = await showOrder(order('a', 1, [{ unit: 1, state: 'answered' }]), 4, 9)
    expect(at('order-a').querySelector('.line')!.textContent).toContain('9 人中 4 人未确认')
    await serveQueue()
    expect(at('matter')).toBeNull()
    useQueue().failed = true
    await nextTick()
    expect(at('order-call-off')).not.toBeNull()
    hide()
  })
  it('says when somebody who knows only the signal has hung up', async () => {
    setActivePinia(createPinia())
    useCalls().live.set('c', { id: 'c', state: 'in_group', owner: 10102, group: 10001, since: 1 })
    const name = useRecord().nameOf(10102)
    const hide = show(OrderCalls, { order: order('a', 1, [{ unit: 10102, state: 'answered' }]), signalOnly: [name] })
    expect(at('order-on-line').textContent).toContain(name)
    expect(document.body.textContent).not.toContain('已挂断')
    useCalls().live.clear()
    await nextTick()
    expect(at('order-hung-up').textContent).toContain(`${name}已挂断`)
    hide()
  })
  it('has one total after somebody has joined the group and signed', async () => {
    const setSummary = (people: Summary['people'], done: boolean) =>
      useDeliveries().summaries.set('a', {
        id: 'a', state: 'sent', done, people, sites: {}, unreached: [], totals: { meant: 3, confirmed: people.confirmed! },
      })
    const called = reactive<RollEntry[]>([{ unit: 1, state: 'answered' }, { unit: 2, state: 'waiting' }])
    setSummary({ sent: 1, confirmed: 2 }, false)
    const hide = await showOrder(order('a', 1, called), 1, 3)
    expect(at('order-a').textContent).toContain('3 人中 1 人未确认')
    called[1].state = 'answered'
    setSummary({ confirmed: 3 }, true)
    await serveOrder('standing', 0, 3)
    expect(at('reach').textContent).toContain('共 3')
    expect(at('order-a').textContent).toContain('全部 3 人已确认')
    expect(at('order-confirmed').textContent).toMatch(/已确认 3 人.*其中 1 人不在下令时的名单上/s)
    hide()
  })
  it("doesn't call another site's member offline", () => {
    useSession().site = { number: 1, name: '松阳县' } as SiteInfo
    const called = [10102, 20101].map((unit): RollEntry => ({ unit, state: 'waiting', absent: true }))
    for (const [list, row] of [[MissingNames, 'order-cause'], [OrderEntries, 'entry-missing']] as const) {
      const hide = show(list, { order: order('a', 1, called) })
      expect(everyAt(row).map((e) => e.textContent?.includes('下令时未收听'))).toEqual([true, false])
      hide()
    }
  })
  it('records who confirmed, when and how, and who never did', async () => {
    setActivePinia(createPinia())
    const ended = order('a', 1, [
      { unit: 1, state: 'answered', at: Date.UTC(2026, 0, 1, 4, 5, 6), how: 'key' }, { unit: 2, state: 'silent' }, { unit: 3, state: 'silent' },
    ], 9)
    const lists: Record<string, unknown[]> = {
      '/roll-calls': [{ ...ended, message: 'm' }],
      '/messages/m/receipts': [{ message: 'm', recipient: 3, state: 'signed', steps: [{ state: 'signed', at: Date.UTC(2026, 0, 1, 5) }] }],
    }
    vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(JSON.stringify({ items: lists[url.replace('/api/v1', '').split('?')[0]] }))))
    const hide = show(OrderHistory)
    await vi.waitFor(() => expect(at('past-a').textContent).toContain('3 人中 2 人未确认'))
    expect(at('entry-confirmed')).toBeNull()
    at('past-a').dispatchEvent(new Event('toggle'))
    await nextTick()
    const rows = (id: string) => [...document.querySelectorAll(`[data-testid="${id}"]`)].map((e) => e.textContent.replace(/\s+/g, ' ').trim())
    expect(rows('entry-confirmed')).toEqual(['✓ 1 12:05:06 按键'])
    await vi.waitFor(() => expect(rows('entry-missing')).toEqual(['✖ 2 未确认', '✖ 3 结束后 13:00:00 确认']))
    hide()
    vi.unstubAllGlobals()
  })
})

it('no longer asks to confirm the orders of an exercise that has ended', () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: [] } as unknown as Me
  const orders = {
    real: { site: 3, end: 1 }, running: { site: 3, exercise: '防台' },
    theirs: { site: 3, exercise: '防台', end: 1 }, ours: { exercise: '防台', end: 1 },
  }
  for (const [id, more] of Object.entries(orders)) {
    useRecord().rollcalls.set(id, { ...order(id, Date.now(), [{ unit: 10101, state: 'silent' }]), ...more })
  }
  expect(useOrdered().open.map((r) => r.id)).toEqual(['real', 'running'])
})
