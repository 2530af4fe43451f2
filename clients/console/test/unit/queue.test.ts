import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useHeldRow } from '../../src/arrivals/held_row'
import { useArrivals } from '../../src/arrivals/store'
import { useCallMatters } from '../../src/calls/call_matters'
import { useCalls } from '../../src/calls/store'
import { useLeftOut } from '../../src/groups/leftout'
import { useMatterRows } from '../../src/matter/matters'
import { useOutside } from '../../src/messages/outside'
import { usePeople } from '../../src/people/store'
import { useStepRow } from '../../src/plans/matters'
import { TOUCHED_MS } from '../../src/queue/attention'
import type { Matter } from '../../src/queue/matter'
import { useRequestMatters } from '../../src/queue/matters'
import QueueLine from '../../src/queue/QueueLine.vue'
import { useQueue } from '../../src/queue/store'
import { useRecord } from '../../src/record/store'
import { useDeadlineRow, useUnarrivedRow } from '../../src/reports/report_rows'
import { dueOf } from '../../src/reports/next'
import { useReports } from '../../src/reports/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { useSites } from '../../src/sites/store'
import { useDrafts } from '../../src/ui/drafts'
import type {
  Alert, Group, Me, Message, QueueKind, QueuePart, ReportChain, SiteInfo, TemporaryReply, WarningArrival,
} from '../../src/wire/types'
import { at, show, showQueue } from './page'

const lead = { kind: 'text', object: 'message', since: 1, who: '村民1', words: '家里就剩我一个', taken_by: 'wang' }
const item = { id: 'a', lead, counts: { text: 300 }, parts: [lead] }

const posted: string[] = []
let hide: (() => void) | undefined

beforeEach(() => {
  posted.length = 0
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
})
afterEach(() => { hide?.(); hide = undefined; vi.unstubAllGlobals(); vi.restoreAllMocks(); vi.useRealTimers() })

/** Reads a queue with an item for each list of parts. Its ID is `item0` and so on. */
async function readQueue(...matters: Partial<QueuePart>[][]): Promise<void> {
  const items = matters.map((parts, i) => ({
    id: `item${i}`, lead: parts[0], counts: { all: parts.length }, parts,
    alert: parts.find((p) => p.object === 'alert')?.key,
  }))
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => {
    if (init?.method === 'POST') posted.push(url.replace('/api/v1', ''))
    if (/\/contacts\/|\/incidents\/.*\/reports/.test(url)) return new Promise(() => undefined) // {} would be no such thing
    return Promise.resolve(Response.json(url.includes('/queue') ? { items } : {}))
  })
  await useQueue().load()
  await nextTick()
}
const raise = (id: string, more: Partial<Alert> = {}) =>
  useRecord().alerts.set(id, { id, unit: 10002, raised: 1, state: 'raised', stage: 0, ...more })
const write = (id: string, from: number, more: object) =>
  useRecord().messages.set(id, { id, from, at: from, to: [10101], text: id, precedence: 'routine', ...more } as Message)
const sos = (key: string) => ({ kind: 'sos', object: 'alert', key }) as const
const rows = () => [...document.querySelectorAll<HTMLElement>('[data-testid=matter]')]
const summary = () => rows().map((r) => `${r.dataset.matter} ${r.dataset.tone}${r.getAttribute('aria-current') === 'true' ? ' open' : ''}`)
const showAll = () => { hide = showQueue(useMatterRows, useDeadlineRow) }

it('reads all pages and parts, and keeps them when the server is gone', async () => {
  const answers: Record<string, object> = {
    '/api/v1/queue?limit=1000': { items: [], next: 'n' }, '/api/v1/queue?limit=1000&cursor=n': { items: [item] },
    '/api/v1/queue/a/parts?limit=1000': { items: Array.from({ length: 300 }, () => lead) },
  }
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(Response.json(answers[url])))
  const queue = useQueue()
  await queue.load()
  expect([queue.failed, queue.parts.length]).toEqual([false, 300])
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{}', { status: 403 })))
  await queue.load()
  expect([queue.failed, queue.parts.length]).toEqual([true, 300])
})

it('gives an item of an unknown kind a row', async () => {
  showAll()
  await readQueue([{ kind: 'meteor' as QueueKind, who: '山顶乡', words: '请查看' }])
  expect(at('matter').textContent).toMatch(/待办事项 · 山顶乡.*请查看/s)
})

it("shows a plan's stuck steps as one row, and a report that hasn't arrived in its incident's", async () => {
  hide = showQueue(useStepRow, useDeadlineRow, useUnarrivedRow)
  const step = { kind: 'unconfirmed', object: 'step', who: '台风夜' } as const
  const report = { kind: 'deadline', incident: 'i', words: '滑坡' } as const
  await readQueue([{ ...step, key: 's1', words: '巡堤' }, { ...step, key: 's2', words: '泄洪' }],
    [{ ...report, object: 'incident', key: 'i' }, { ...report, object: 'sent_report', key: 'r', who: '松阳县' }])
  expect(rows().map((r) => r.textContent))
    .toEqual([expect.stringMatching(/^台风夜.*2 .*巡堤.*泄洪/s), expect.stringMatching(/^待上报 · 滑坡.*松阳县没有收到/s)])
})

it("keeps the people who were left out of a group through a reload, until they are dealt with", () => {
  const reload = () => {
    setActivePinia(createPinia())
    useDrafts().open('li')
    useRecord().groups.set(19001, { number: 19001, name: '河边' } as Group)
    return useLeftOut()
  }
  reload().note({ number: 19001, name: '河边', left_out: [20101] } as TemporaryReply)
  expect(reload().unseen.map((e) => e.units)).toEqual([[20101]])
  reload().dismiss([19001])
  expect(reload().unseen).toEqual([])
})

it('decides which texts wait, but a new plea is shown by its event', async () => {
  write('unlisted', 1, { unclear: {} })
  write('text', 2, { unclear: {} })
  showAll()
  await readQueue([{ kind: 'text', object: 'message', key: 'text', unread: true }])
  write('new plea', 5, { plea: {} })
  await nextTick()
  expect(useOutside().unread.map((m) => m.id)).toEqual(['text', 'new plea'])
  expect(summary()).toEqual(['texts-5- life open', 'item0 waiting'])
})

it('shows a flood and the missed calls as one row, whose texts are taken one by one', async () => {
  const texts = Array.from({ length: 300 }, (_, i) => ({ kind: 'text', object: 'message', key: `t${i}`, since: i, unread: true }) as const)
  texts.forEach(({ key }, i) => write(key, 10200 + i, { unclear: {} }))
  showAll()
  await readQueue([...texts, { kind: 'missed_call', object: 'call', key: 'c', since: 300, who: '13900001111' }])
  expect(rows().map((r) => r.textContent)).toEqual([expect.stringMatching(/未读消息 300 条.*未接来电.*t0.*13900001111.*回拨/s)])
  at('outside-read').click()
  await vi.waitFor(() => expect(posted).toEqual(['/messages/t0/receipts']))
})

it('gives alerts the server’s order, and hides none that it lacks', async () => {
  for (const id of ['held elsewhere', 'second', 'first']) raise(id)
  showAll()
  await readQueue([sos('first')], [sos('second')])
  expect(summary()).toEqual(['item0 life open', 'item1 life', 'held elsewhere life'])
})

it('shows an alert to a user who may not read the queue, without a button to take it', async () => {
  useSession().me!.rights = []
  raise('a')
  showAll()
  await readQueue([sos('a')])
  expect([summary(), at('alert-a-ack')]).toEqual([['a life open'], null])
})

it('keeps the chosen row open, and its element, when the server places it behind a new SOS', async () => {
  raise('a')
  showAll()
  const row = at('matter')
  row.click()
  raise('b')
  await readQueue([sos('b')], [sos('a')])
  expect(summary()).toEqual(['item0 life', 'item1 life open'])
  expect(rows()[1]).toBe(row)
})

it('opens a new SOS in place of the chosen row', async () => {
  raise('a', { state: 'acknowledged' })
  useQueue().chosen = 'a'
  showAll()
  at('queue').dispatchEvent(new Event('pointerenter'))
  raise('b')
  await nextTick()
  expect(summary()).toEqual(['b life open', 'a taken'])
})

it('keeps the row in hand open, but brings a new SOS and a ringing call into view when the hands rest', async () => {
  vi.useFakeTimers()
  const revealed: unknown[] = []
  vi.spyOn(Element.prototype, 'scrollIntoView').mockImplementation(function (this: Element) {
    revealed.push(this.getAttribute('data-matter'))
  })
  raise('a', { state: 'acknowledged' })
  hide = showQueue(useMatterRows, useCallMatters)
  await nextTick()
  const row = at('matter')
  for (const type of ['pointerenter', 'pointermove']) row.dispatchEvent(new Event(type))
  raise('b')
  await vi.advanceTimersByTimeAsync(1)
  expect(revealed).toEqual([])
  await vi.advanceTimersByTimeAsync(TOUCHED_MS)
  expect([summary(), revealed]).toEqual([['b life', 'a taken open'], ['b']])
  useCalls().live.set('c', { id: 'c', state: 'ringing', to: 10101, since: 1 })
  row.dispatchEvent(new Event('pointerleave'))
  await vi.advanceTimersByTimeAsync(1)
  expect([summary(), revealed]).toEqual([['b life open', 'c waiting', 'a taken'], ['b', 'c']])
})

it('keeps an SOS in view when a lesser emergency comes', async () => {
  const revealed: unknown[] = []
  vi.spyOn(Element.prototype, 'scrollIntoView').mockImplementation(function (this: Element) {
    revealed.push(this.getAttribute('data-matter'))
  })
  raise('a')
  showAll()
  await nextTick()
  write('m', 10003, { plea: {} })
  await vi.waitFor(() => expect(revealed).toEqual(['a']))
})

it('says that it can’t be read, and shows the missed calls, reports and held warnings that it knows of', async () => {
  useLink().up = true
  hide = showQueue(useRequestMatters, useMatterRows, useDeadlineRow, useHeldRow)
  await nextTick()
  useRecord().calls.set('c', { id: 'c', from_name: '13900001111', outside: true, start: 1, end: 2, result: 'missed' })
  useReports().chains.set('i', { incident: 'i', title: '滑坡', waiting: 1, due: 1 } as ReportChain)
  useArrivals().known.set('w', { id: 'w', state: 'held', title: '暴雨', at: 1 } as WarningArrival)
  useQueue().failed = useArrivals().failed = true
  await nextTick()
  expect(rows().map((r) => r.dataset.matter)).toEqual(['i', 'w', 'texts--', 'queue unread'])
  expect([at('held-open'), at('missed-back')]).not.toContain(null)
})

it('gives our own carrier no row of its own before the queue has been read again', async () => {
  showAll()
  await readQueue([{ kind: 'casualties', object: 'report', key: 'r', incident: 'i', words: '滑坡', matter: 'item0' }])
  raise('carrier', { unit: 10000, carries: 'casualties' })
  await nextTick()
  expect(rows().map((r) => r.dataset.matter)).toEqual(['item0'])
})

it('shows a landslide in one row, and takes its report, its text and its carrier with one click', async () => {
  const incident = 'i'
  raise('carrier', { unit: 10000, carries: 'casualties' })
  write('m', 10002, { plea: {} })
  useReports().chains.set(incident, { incident, title: '滑坡', waiting: 1, due: 1 } as ReportChain)
  showAll()
  await readQueue([
    { kind: 'casualties', object: 'report', key: 'r', incident, words: '滑坡', matter: 'item0' },
    { kind: 'plea', object: 'message', key: 'm', incident, words: '【报灾】滑坡：失联 2 人' },
    { kind: 'casualties', object: 'alert', key: 'carrier' },
  ])
  expect(rows().map((r) => r.textContent)).toEqual([expect.stringMatching(/^伤亡报告 · 滑坡.*接手.*失联 2 人/s)])
  at('report-take').click()
  await vi.waitFor(() => expect(posted.sort()).toEqual(['/alerts/carrier/ack', '/matters/item0/take']))
})

it.each([[1e6, true], [1e5, false]])('says first whether a cut-off site missed a taking at %d: %j', async (takenAt, missed) => {
  useSession().site = { number: 1 } as SiteInfo
  useSession().me!.rights.push('dial_out')
  useSites().names.set(2, '河口镇')
  usePeople().contacts.set(20213, { mobiles: ['13900001111'] } as never)
  raise('a', { unit: 20213, text: '被困', state: 'acknowledged', acked_by: 'li', acked_at: takenAt })
  showAll()
  await readQueue([sos('a')], [{ kind: 'dark_site', key: '2', since: 5e5 }])
  expect(at('alert-a').querySelector('.line')!.textContent.startsWith('河口镇通信中断，还不知道已有人接手')).toBe(missed)
  expect([at('alert-a-talk'), at('alert-a').querySelector('button')]).toEqual([null, at('reach-20213')])
  expect(at('alert-a-number').textContent).toContain('13900001111')
})

const matter = (id: string, rank: Matter['rank'], more: Partial<Matter> = {}): Matter =>
  ({ id, rank, title: id, tone: 'life', next: { label: 'do', testid: `${id}-next`, run: () => undefined }, ...more })

it('is one line elsewhere, with a real life first and calls and faults beside it, and unfolds', async () => {
  const matters = [
    matter('mic', 'desk', { tone: 'waiting', pinned: 'fault' }), matter('drill', 'own', { exercise: '防台' }),
    matter('sos', 'sos'), matter('mine', 'call', { tone: 'taken', pinned: 'runs' }),
    matter('caller', 'call', { tone: 'waiting', pinned: 'rings' }),
  ]
  hide = show(QueueLine, { matters })
  expect([...at('queue-line').querySelectorAll<HTMLElement>('.next')].map((b) => b.dataset.testid))
    .toEqual(['sos-next', 'caller-next', 'mine-next', 'mic-next'])
  expect([at('queue-unfold').textContent, rows()]).toEqual([expect.stringContaining('另有 1 件，1 件危急无人接手'), []])
  at('queue-unfold').click()
  await nextTick()
  expect(summary()).toEqual(['mic waiting', 'drill life', 'sos life open', 'mine taken', 'caller waiting'])
})

it('shows an order to this user whole in the line', () => {
  hide = show(QueueLine, { matters: [matter('order', 'own', { readFirst: true })] })
  expect(at('order-next').closest('.whole:not(.flat)')).not.toBeNull()
})

it('keeps the countdown of a first report that has no receipt', () => {
  expect(dueOf({ sent: 1, receipt_due: 5, due: 9 } as ReportChain)).toEqual({ what: 'receipt', at: 5 })
})

it('keeps the chosen row open when the server gives its matter another ID', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  raise('real')
  raise('play', { unit: 10003, raised: 2 })
  await readQueue([sos('real')], [sos('play')])
  showAll()
  const row = rows()[1]
  row.click()
  await vi.advanceTimersByTimeAsync(TOUCHED_MS)
  const queue = useQueue()
  const items = queue.items.map((x) => (x.id === 'item1' ? { ...x, id: 'marked' } : x))
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ items })))
  await queue.load()
  await nextTick()
  expect([row.isConnected, row.dataset.matter, row.getAttribute('aria-current')]).toEqual([true, 'marked', 'true'])
})
