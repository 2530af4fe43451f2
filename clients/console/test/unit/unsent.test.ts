import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useCalls } from '../../src/calls/store'
import { useOpenOrders } from '../../src/groups/unrecorded'
import { useMessages } from '../../src/messages/store'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { toasts } from '../../src/ui/toast'
import type { Incoming } from '../../src/wire/socket'
import type { Group, Me, RollCall } from '../../src/wire/types'

/** The server's answer to a posted message. */
let answer: () => Response | Promise<Response>
/** The Idempotency-Key of each request. */
const ids: string[] = []
const json = (body: unknown, status = 200) => new Response(JSON.stringify(body), { status, headers: { 'Content-Type': 'application/json' } })
const draft = { to: [10100], text: '撤到二号点', attachments: [], precedence: 'routine' as const, lifetime: 0, sign: false }
const toastTexts = () => toasts.map((t) => t.text)

const handlers: Record<string, (m: Incoming) => void> = {}
const PROVISIONAL = 2 ** 52
let seq = 0
/** A node without a quorum tells of something. */
const provisionally = (type: string, data: { id: string }) =>
  handlers.event({ t: 'event', seq: PROVISIONAL + ++seq, at: 1, type, key: data.id, data })
/** Connects to a node that has none of that, and lets the page load its lists. */
async function connect(): Promise<void> {
  const before = answer
  answer = () => json({ items: [] })
  handlers.down?.({ t: 'down' })
  useRecord().clear()
  handlers.welcome({ t: 'welcome', seq: PROVISIONAL + seq })
  handlers.up?.({ t: 'up' })
  await settle()
  answer = before
}
beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  toasts.splice(0)
  for (const t of Object.keys(handlers)) delete handlers[t]
  ids.length = 0
  vi.stubGlobal('fetch', (_: string, init: RequestInit) => {
    if (init.method === 'POST') ids.push((init.headers as Record<string, string>)['Idempotency-Key'])
    return Promise.resolve(answer())
  })
  const link = useLink()
  const on = link.on
  link.on = (t, f) => {
    on(t, f)
    const before = handlers[t]
    handlers[t] = (m) => { before?.(m); f(m) }
  }
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  useRecord().connect()
  useRecord().groups.set(10100, { number: 10100, name: '二组' } as Group)
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })
const settle = () => vi.advanceTimersByTimeAsync(0)

it('keeps a held message as unsent if the site refuses it later', async () => {
  const messages = useMessages()
  await connect()
  answer = () => json({ id: ids[0], held: true })
  messages.send(draft)
  await settle()
  const message = { ...draft, id: ids[0], from: 10001, by: 'li', hlc: 1, at: 5, seq: 1 }
  provisionally('message', message)
  expect([messages.outgoing.size, messages.held.size, messages.unsent.length]).toEqual([0, 1, 0])
  handlers.held({ t: 'held', message, refused: 'recipient_unknown' })
  expect(messages.held.size).toBe(0)
  expect(messages.unsent.map((o) => o.draft)).toEqual([draft])
  expect(toastTexts()).toEqual([expect.stringContaining('没有发出：收件号码不存在')])
  handlers.held({ t: 'held', message, refused: 'recipient_unknown' })
  expect(messages.unsent.length).toBe(1)
})

it('sends a held message again at a node that lacks it', async () => {
  const messages = useMessages()
  const message = (id: string) => ({ ...draft, id, from: 10001, by: 'li', hlc: 1, at: 5, seq: 1 })
  await connect()
  answer = () => json({ error: { fault: 'not_found', reason: 'recipient_unknown' } }, 404)
  const sendHeld = (m: { id: string }) => {
    messages.outgoing.set(m.id, { id: m.id, draft, at: 5, trying: false, held: true })
    provisionally('message', m)
  }
  sendHeld(message('a'))
  const ordersText = { ...message('o'), order: 'r' } // it mustn't be sent again without its list
  provisionally('message', ordersText)
  await vi.advanceTimersByTimeAsync(5000)
  expect([messages.held.size, ids]).toEqual([1, []])
  await connect()
  await vi.advanceTimersByTimeAsync(5000)
  expect([messages.held.size, messages.unsent.length, ids]).toEqual([0, 1, ['a']])

  sendHeld(message('b'))
  // A message with a file isn't sent again, because the file may be held with it.
  const withFile = { ...message('c'), attachments: [{ hash: 'sha256:1', name: 'a.jpg', type: 'image/jpeg', size: 1 }] }
  sendHeld(withFile)
  answer = () => json(message('b'))
  await connect()
  await vi.advanceTimersByTimeAsync(5000)
  expect([messages.held.size, ids, useRecord().messages.has('b')]).toEqual([1, ['a', 'b'], true])
})

it('reports a refusal on every page, and retries under a new ID', async () => {
  const messages = useMessages()
  answer = () => json({ error: { fault: 'not_found', reason: 'recipient_unknown' } }, 404)
  messages.send(draft, true)
  await settle()
  expect(toastTexts()).toEqual(['发给二组的消息没有发出：收件号码不存在'])
  answer = () => json({ ...draft, id: ids.at(-1), from: 10001, hlc: 1, at: 5, seq: 1 })
  await messages.push(messages.unsent[0])
  expect(new Set(ids).size).toBe(2)
  expect(messages.outgoing.size).toBe(0)
})

it('reports a message written aside as sent only after it was accepted', async () => {
  const messages = useMessages()
  answer = () => { throw new TypeError('no way') }
  messages.send(draft, true)
  await settle()
  expect([toastTexts(), messages.unsent.length]).toEqual([[], 1])
  answer = () => json({ ...draft, id: ids[0], from: 10001, hlc: 1, at: 5, seq: 1 })
  await vi.advanceTimersByTimeAsync(2000)
  expect([toastTexts(), messages.unsent.length, new Set(ids).size]).toEqual([['消息已发出'], 0, 1])
})

it('keeps a call for help, and names an order, that went with a node without a quorum', async () => {
  const [messages, orders] = [useMessages(), useOpenOrders()]
  const message = { ...draft, from: 10007, hlc: 1, at: 5, seq: 1, precedence: 'immediate' }
  const [help, order] = [{ ...message, id: 'help', outside: {} }, { id: 'r', order: '撤离', called: [] }]
  await connect()
  provisionally('message', help)
  provisionally('message', { ...message, id: 'other' })
  provisionally('roll_call', order)
  expect(orders.lost).toEqual([])
  await connect()
  expect([[...messages.held.keys()], orders.lost]).toEqual([['help'], [order]])
})

it('names an unrecorded order that went with its node, until the record has it', async () => {
  const [orders, order] = [useOpenOrders(), { id: 'r', order: '撤离' } as RollCall]
  const reconnect = async (items: RollCall[]) => {
    handlers.down({ t: 'down' })
    answer = () => json({ items })
    await orders.refresh()
    return orders.lost
  }
  expect(await reconnect([order])).toEqual([])
  expect(await reconnect([order])).toEqual([])
  expect(await reconnect([])).toEqual([order])
  useRecord().rollcalls.set('r', order)
  expect(orders.lost).toEqual([])
})

it('tells the dispatcher of a caller who was lost on hold', () => {
  useCalls()
  for (const state of ['held', 'ended']) handlers.call({ t: 'call', id: 'c', by: 'li', from_name: '13800001234', state })
  expect(toastTexts()).toEqual([expect.stringContaining('13800001234 的通话在保持中结束')])
})
