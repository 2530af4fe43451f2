import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useOrderRow } from '../../src/groups/order_row'
import { useMatterRows } from '../../src/matter/matters'
import { useOutside } from '../../src/messages/outside'
import { useOwnMessageMatters } from '../../src/messages/own_matters'
import ThreadView from '../../src/messages/ThreadView.vue'
import { useMessages } from '../../src/messages/store'
import { useQueue } from '../../src/queue/store'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { setServerTime } from '../../src/ui/time'
import { useVoice } from '../../src/voice/store'
import type { Incoming } from '../../src/wire/socket'
import type { Group, Me, Message } from '../../src/wire/types'
import { at, everyAt, serveQueue, show, showQueue } from './page'

const handlers: Record<string, (m: Incoming) => void> = {}
let tones = 0
beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('no way')))
  const link = useLink()
  const on = link.on
  link.on = (t, f) => { on(t, f); handlers[t] = f }
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  const record = useRecord()
  record.connect()
  record.groups.set(10100, { number: 10100, name: '二组' } as Group)
  useMessages()
  tones = 0
  vi.spyOn(useVoice().tones, 'sound').mockImplementation((name) => { if (name === 'message') tones++ })
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

const message = (precedence: string) => ({ id: 'a', from: 10002, to: [10100], text: '溃堤', precedence, hlc: 1, at: 1, seq: 1 }) as Message
const receive = async (m: Message, seq = 1) => {
  handlers.event({ t: 'event', seq, at: 1, type: 'message', key: m.id, data: m })
  await useRecord().load() // only waits for the requests
  await vi.advanceTimersByTimeAsync(0)
}
/** For each row of the queue, whether it stands out. */
const pressing = () => everyAt('matter').map((row) => row.dataset.tone !== 'plain')

it('repeats the sound of a flash message until its thread is opened', async () => {
  await receive(message('flash'))
  let hide = showQueue(useMatterRows, useOwnMessageMatters)
  expect([pressing(), tones]).toEqual([[true], 1])
  await vi.advanceTimersByTimeAsync(5000)
  expect(tones).toBe(2)
  hide()
  hide = show(ThreadView, { number: 10100 })
  await vi.advanceTimersByTimeAsync(20000)
  expect(tones).toBe(2)
  hide()
  hide = showQueue(useMatterRows, useOwnMessageMatters)
  expect([pressing()]).toEqual([[false]])
  hide()
})

it("calls no conversation empty that it couldn't read, and reads it again after the record was emptied", async () => {
  let answer = () => new Response('{"error":{"fault":"busy","reason":"no_leader"}}', { status: 503 })
  vi.stubGlobal('fetch', () => Promise.resolve(answer()))
  const hide = show(ThreadView, { number: 10100 })
  const textAfter = async (ms: number) => { await vi.advanceTimersByTimeAsync(ms); return at('message-list').textContent }
  expect(at('message-list').textContent).toBe('')
  expect(await textAfter(1000)).toBe('消息记录读取失败，显示可能不全。')
  const refusal = answer
  answer = () => new Response('{"items":[]}')
  expect(await textAfter(5000)).toBe('还没有消息')
  answer = refusal
  useRecord().clear()
  expect(await textAfter(1000)).toBe('消息记录读取失败，显示可能不全。')
  hide()
})

it('stops the sound when somebody returns to the open thread', async () => {
  const visibility = vi.spyOn(document, 'visibilityState', 'get').mockReturnValue('hidden')
  const hide = show(ThreadView, { number: 10100 })
  await receive(message('flash'))
  await vi.advanceTimersByTimeAsync(5000)
  expect(tones).toBe(2)
  visibility.mockRestore()
  document.dispatchEvent(new Event('visibilitychange'))
  await vi.advanceTimersByTimeAsync(20000)
  expect(tones).toBe(2)
  hide()
})

it.each(['pointermove', 'pointerdown', 'keydown'])('reads a message in the open thread only after a %s', async (eventType) => {
  const hide = show(ThreadView, { number: 10100 })
  await receive(message('flash'))
  await vi.advanceTimersByTimeAsync(5000)
  expect(tones).toBe(2)
  window.dispatchEvent(new Event(eventType))
  await vi.advanceTimersByTimeAsync(20000)
  expect(tones).toBe(2)
  hide()
})

it.each([['immediate', 0], ['routine', 1]])('reads a text from outside (%s) with its thread %i times', async (precedence, n) => {
  await receive({ ...message(precedence), outside: { number: '13800003333' } })
  const fetchMock = vi.fn((_: string, __: RequestInit) => Promise.reject(new TypeError('no way')))
  vi.stubGlobal('fetch', fetchMock)
  await useMessages().read(10100)
  expect(fetchMock.mock.calls.filter(([, init]) => String(init.body).includes('"read"'))).toHaveLength(n)
})

it.each([
  ['a stranger', 10001, { from: undefined, text: '【短信 13800003333 未鉴权】救命' }, true],
  ['a mobile of the address book', 20000001, { from: 20000001, text: '【短信 13800003333 未鉴权】救命' }, true],
  ['a Beidou handset', 10002, { text: '【北斗 4200001 未鉴权】救命' }, false],
  ['a colleague', 10002, { outside: undefined }, false],
])('says whether an answer misses %s', async (_, number, fields, warns) => {
  await receive({ ...message('immediate'), to: [10001], outside: { number: '13800003333' }, ...fields } as Message)
  const hide = show(ThreadView, { number })
  expect(at('message-list').textContent).toMatch(/救命|溃堤/)
  expect(!!document.querySelector('[data-testid="no-reply"]')).toBe(warns)
  hide()
})

it('repeats the sound of a routine message that calls for help', async () => {
  await receive({ ...message('routine'), text: '救命 水到二楼了', plea: {} })
  const hide = showQueue(useMatterRows, useOwnMessageMatters)
  await vi.advanceTimersByTimeAsync(5000)
  expect([pressing(), tones]).toEqual([[true], 2])
  hide()
})

it('shows a plea on every page until its own button is pressed, although its thread is open', async () => {
  useSession().me!.rights = ['talk_anywhere']
  await receive({ ...message('routine'), to: [10001], text: '孩子被水冲走了', duty_room: true, sign: true, plea: {} })
  const receipts: string[] = []
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    if (url.endsWith('/receipts')) receipts.push((JSON.parse(init.body as string) as { state: string }).state)
    return Promise.resolve(new Response('{"held":true}'))
  })
  const hide = showQueue(useMatterRows)
  await vi.advanceTimersByTimeAsync(1) // Vue ignores a click that is as old as its listener
  at('help-open').click()
  await useMessages().read(useMessages().current!)
  expect([useMessages().current, receipts]).toEqual([10002, []])
  expect([at('matter').dataset.tone, at('matter').textContent]).toEqual(['life', expect.stringContaining('孩子被水冲走了')])
  at('outside-read').click()
  await vi.waitFor(() => expect(receipts).toEqual(['read']))
  hide()
})

it('lists the pleas as the queue does', async () => {
  useSession().me!.rights = ['talk_anywhere']
  await receive({ ...message('routine'), text: '救命 甲', exercise: '防台', plea: {} })
  await receive({ ...message('routine'), id: 'b', at: 2, text: '救命 乙', plea: {} }, 2)
  const itemOf = (key: string, exercise?: string) => {
    const lead = { kind: 'plea', object: 'message', key, exercise }
    return { id: `item ${key}`, lead, counts: { plea: 1 }, parts: [lead] }
  }
  let items = [itemOf('b'), itemOf('a', '防台')]
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ items })))
  await useQueue().load()
  const hide = showQueue(useMatterRows)
  expect(at('queue').textContent).toMatch(/救命 乙.*演练.*救命 甲/s)
  items = [itemOf('b'), itemOf('a')] // the exercise has ended, and the plea is still unread
  await useQueue().load()
  await vi.waitFor(() => expect(at('queue').textContent).not.toContain('演练'))
  hide()
})

it('shows a plea to another position until any dispatcher has read it, also after it has expired', async () => {
  useSession().me!.rights = ['talk_anywhere']
  const plea = { ...message('routine'), to: [10200], text: '救命', expired: true }
  await receive({ ...plea, plea: {} })
  const hide = showQueue(useMatterRows)
  expect(at('queue').textContent).toContain('救命')
  await receive({ ...plea, plea: { read_by: 'wang' } }, 2)
  await vi.advanceTimersByTimeAsync(5000)
  expect([at('matter'), tones]).toEqual([null, 1])
  hide()
})

it('keeps unread calls for help, however many messages follow', async () => {
  await receive(message('routine'))
  const waiting = [{ id: 'plea', plea: {} }, { id: 'text', outside: { number: '13800003333' } }, { id: 'plain' }]
  const later = Array.from({ length: 2300 }, (_, i) => ({ id: String(i) }))
  ;[...waiting, ...later].forEach((fields, i) => {
    const m = { ...message('priority'), ...fields, seq: i + 1 }
    handlers.event({ t: 'event', seq: i + 2, at: 1, type: 'message', key: m.id, data: m })
  })
  expect(waiting.map((m) => useRecord().messages.has(m.id))).toEqual([true, true, false])
})

it('sounds once for other messages', async () => {
  await receive(message('immediate'))
  const hide = showQueue(useMatterRows, useOwnMessageMatters)
  await vi.advanceTimersByTimeAsync(20000)
  expect([pressing(), tones]).toEqual([[false], 1])
  hide()
})

it('keeps a message unread when its temporary group has ended', async () => {
  await receive({ ...message('routine'), to: [19674] })
  await receive({ ...message('routine'), id: 'b', to: [10003] })
  const messages = useMessages()
  expect([useOwnMessageMatters().rows().length, messages.unreadCount(19674), messages.threadName(19674)]).toEqual([1, 1, '已结束的临时组'])
})

it('gives all pleas of a person one row, so that they hide nobody else’s', async () => {
  useSession().me!.rights = ['talk_anywhere']
  for (const [i, from] of [10301, 10301, 10301, 10302].entries()) {
    await receive({ ...message('routine'), id: `m${i}`, at: i, from, text: `救命${i}`, plea: {} }, i + 1)
  }
  const hide = showQueue(useMatterRows)
  expect([...document.querySelectorAll('article')].map((row) => row.textContent))
    .toEqual([expect.stringMatching(/10301.*救命0.*救命1.*救命2/s), expect.stringMatching(/10302.*救命3/s)])
  hide()
})

it('shows a plea without its copy to a group, and takes both with what has followed', async () => {
  useSession().me!.rights = ['talk_anywhere']
  const plea = { ...message('routine'), text: '伤员三人', plea: {} }
  await receive({ ...plea, to: [10001], duty_room: true })
  await receive({ ...plea, id: 'b', at: 2, seq: 2 }, 2)
  await receive({ ...plea, id: 'c', at: 3, seq: 3, text: '伤员六人' }, 3)
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{"held":true}')))
  const hide = showQueue(useMatterRows)
  expect(at('queue').textContent).toMatch(/伤员三人.*伤员六人/s)
  expect(at('outside-b')).toBeNull()
  await vi.advanceTimersByTimeAsync(1)
  at('outside-read').click()
  await vi.waitFor(() => expect(useOutside().unread).toEqual([]))
  hide()
})

it('sounds a flash message for three days from its arrival, whatever its date', async () => {
  const day = 24 * 3600e3
  setServerTime(14 * day)
  await receive({ ...message('flash'), came: 12 * day })
  await receive({ ...message('flash'), id: 'b', came: 10 * day }, 2)
  expect(useMessages().flashes.map((m) => m.id)).toEqual(['a'])
})

it('asks for no signature once a dispatcher has taken a text for the duty room', async () => {
  useSession().me!.rights = ['talk_anywhere']
  const text = { ...message('immediate'), to: [10001], sign: true, unclear: { read_by: 'wang' } }
  await receive({ ...text, duty_room: true })
  expect([useOwnMessageMatters().rows(), useMessages().unreadCount(10002)]).toEqual([[], 0])
  await receive({ ...text, id: 'b' }, 2) // its writer wants this user's own signature
  expect(useMessages().unsigned.map((m) => m.id)).toEqual(['b'])
})

it('gives another site’s order one row, although its text comes first', async () => {
  useSession().me!.rights = ['talk_anywhere']
  setServerTime(2)
  await receive({ ...message('flash'), from: 20001, sign: true })
  const called = [{ unit: 10002, state: 'waiting' }]
  const order = { id: 'o', message: 'a', order: '溃堤', site: 2, group: 10100, by: 'wu@2', start: 1, called }
  handlers.event({ t: 'event', seq: 2, at: 1, type: 'roll_call', key: 'o', data: order })
  await serveQueue([{ kind: 'order', object: 'order', key: 'o', count: 1, total: 1 }])
  const hide = showQueue(useOwnMessageMatters, useOrderRow)
  expect(everyAt('matter').map((row) => row.textContent)).toEqual([expect.stringMatching(/^撤离令 · .*溃堤/s)])
  await vi.advanceTimersByTimeAsync(1)
  at('outside-read').click()
  await vi.advanceTimersByTimeAsync(1)
  expect(everyAt('matter').map((row) => row.textContent)).toEqual([expect.stringMatching(/^撤离令 · 二组/)])
  hide()
})

it.each<[string, Partial<Message>, number, number]>([
  ['a colleague, and ordered others', {}, 10555, 0],
  ['a colleague, and ordered this user too', {}, 0, 1],
  ['another site', { from: 20001, by: 'wang@2' }, 10555, 1],
])('gives a dispatcher a row and a sound for a call-off only if it is for them: by %s', async (_, more, ordered, n) => {
  useSession().me!.rights = ['talk_anywhere']
  setServerTime(2)
  useRecord().people.set('wang', 10333)
  const called = [{ unit: ordered || useSession().unit, state: 'waiting' as const }]
  useRecord().rollcalls.set('o', { id: 'o', order: '撤离', group: 10100, lines: 1, by: 'wang', node: 'a', start: 1, called })
  await receive({ ...message('flash'), to: [10100], from: 10333, by: 'wang', calls_off: 'o', ...more })
  expect([useOwnMessageMatters().rows().length, useMessages().flashes.length]).toEqual([n, n])
})
