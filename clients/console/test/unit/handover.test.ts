import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { usePlans } from '../../src/plans/store'
import HandoverSheet from '../../src/positions/HandoverSheet.vue'
import { useRecord } from '../../src/record/store'
import { useReports } from '../../src/reports/store'
import { useSession } from '../../src/session/store'
import { useWarnings } from '../../src/warnings/store'
import type { Conference, Me, Message, NoticeInfo, PlanRun, RollCall, SiteInfo } from '../../src/wire/types'
import { at, show } from './page'

it('shows the running evacuation and the missing people at a hand-over', async () => {
  setActivePinia(createPinia())
  const items = [
    { kind: 'order', object: 'order', key: 'a', count: 1, total: 2 },
    { kind: 'standing', object: 'order', key: 'c', count: 3, total: 5 },
  ].map((lead) => ({ id: lead.key, lead, counts: { all: 1 }, parts: [lead] }))
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(Response.json({ items: url.includes('/queue') ? items : [] })))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  const order = {
    group: 10001, lines: 1, by: 'wang', node: 'a', start: 1, order: '撤离', until_called_off: true,
    called: [{ unit: 10102, state: 'silent' }, { unit: 10103, state: 'answered' }],
  }
  useRecord().rollcalls.set('a', { ...order, id: 'a' } as RollCall)
  useRecord().rollcalls.set('b', { ...order, id: 'b', order: '旧令', end: 2, called_off: 3 } as RollCall)
  useRecord().rollcalls.set('c', { ...order, id: 'c', order: '不再催促', end: 2, cause: 'stopped' } as RollCall)
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  expect(at('handover-orders').textContent).toMatch(/2 人中 1 人未确认.*未确认：10102.*5 人中 3 人未确认.*不再催促/s)
  expect(at('handover-orders').textContent).not.toContain('旧令')
  hide()
  vi.unstubAllGlobals()
})

it.each(['take', 'note'])('lists open warnings, call lists and unread texts from outside (%s)', async (doing) => {
  setActivePinia(createPinia())
  const outside = { kind: 'plea', object: 'message', since: 1, words: '救命 车被冲走', outside: true }
  const text = { kind: 'text', object: 'message', since: 2, who: '10102', words: '有人被困' }
  const call = { kind: 'missed_call', object: 'call', since: 3, who: '13900000001' }
  const notices = [
    { kind: 'unconfirmed', object: 'notice', key: 'w', words: '暴雨红色预警', unreachable: 9 },
    { kind: 'unconfirmed', object: 'notice', key: 'l', words: '解除大风预警', to_call: 4, count: 9, total: 9 },
    { kind: 'held_warning', object: 'arrival', key: 'h', words: '山洪预警' },
  ].map((lead) => ({ id: lead.key, lead, counts: { all: 1 }, parts: [lead] }))
  const answers: Record<string, object[]> = {
    '/api/v1/queue': [
      ...notices,
      { id: 'a', lead: outside, state: 'waiting', counts: { plea: 1 }, parts: [outside] },
      { id: 'b', lead: call, counts: { text: 1, missed_call: 1 }, parts: [call] },
    ],
    '/api/v1/queue/b/parts': [text, call],
  }
  const answerTo = (url: string) => ({ items: answers[url.split('?')[0]] ?? [] })
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(JSON.stringify(answerTo(url)))))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  const tally = { listed: 9, sent: 0, delivered: 0, confirmed: 0, to_call: 4, unreachable: 9 }
  const take = (more: object) => useWarnings().take({ colour: 'red', at: 1, audience: {}, tally, ...more } as NoticeInfo)
  take({ id: 'w', kind: 'alert', title: '暴雨红色预警', warning: { parts: [{ period: {}, texts: [{ places: ['古市镇'] }] }] } })
  take({ id: 'l', kind: 'cancel', title: '解除大风预警' })
  take({ id: 'd', kind: 'cancel', title: '解除雷电预警', tally: { listed: 1, sent: 1, delivered: 1, confirmed: 0 } })
  take({ id: 'x', kind: 'alert', title: '旧预警', cause: 'cancelled' })
  take({ id: 'c', kind: 'call_list', title: '水库泄洪' })
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  expect(at('handover-warnings').textContent).toMatch(/暴雨红色预警 · 古市镇/)
  expect(at('handover-others').textContent).toMatch(/暴雨红色预警 · 9 人无法送达.*解除大风预警 · 4 人待叫应.*山洪预警/s)
  expect(at('handover').textContent).not.toContain('解除雷电预警')
  expect(at('handover-warnings').children.length).toBe(1)
  expect(at('handover-call_lists').textContent).toContain('水库泄洪')
  expect(at('handover-matters').textContent).toMatch(/陌生号码.*无人接手 · 救命 车被冲走/s)
  expect(at('handover-outside').textContent).toContain('10102：有人被困')
  expect(at('handover-missed').textContent).toContain('13900000001')
  hide()
  vi.unstubAllGlobals()
})

it('lists reports that wait, and marks what belongs to an exercise', async () => {
  setActivePinia(createPinia())
  const items = [
    { kind: 'report', object: 'report', words: '滑坡' }, { kind: 'support', object: 'unit', who: '吴网格' },
    { kind: 'deadline', object: 'incident', key: 'b', incident: 'b', words: '地震', exercise: '防台' },
  ].map((lead) => ({ id: lead.kind, lead, counts: { all: 1 }, parts: [lead] }))
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(Response.json({ items: url.includes('/queue') ? items : [] })))
  useSession().site = { exercise: '防台' } as SiteInfo
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  const { chains } = useReports()
  chains.set('a', { incident: 'a', title: '滑坡', began: 1, sent: 0, waiting: 0 })
  chains.set('b', { incident: 'b', title: '地震', began: 2, sent: 0, waiting: 1, exercise: '防台' })
  chains.set('c', { incident: 'c', title: '火灾', began: 3, sent: 1, waiting: 0 })
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  const rows = [...at('handover-others').children].map((row) => row.textContent.replace(/\s/g, ''))
  expect(rows).toEqual([expect.stringMatching(/^【演练】.*地震/)])
  expect(at('handover-matters').textContent).toMatch(/报告 · 滑坡.*需要支援 · 吴网格/s)
  expect(at('handover-exercise').textContent).toContain('演练“防台”尚未结束')
  hide()
  vi.unstubAllGlobals()
})

it('lists running plans with their overdue tasks and coming steps, and conferences', async () => {
  setActivePinia(createPinia())
  const run = { id: 'r', name: '台风夜', level: 4, started: 1 }
  const step = (n: number, title: string, kind: string, state: string, more = {}) =>
    ({ run: 'r', n, state, due: 1, began: 1, step: { level: 4, kind, title, within: 60 }, result: {}, ...more })
  const asked = [{ number: 10102, name: '吴网格' }, { number: 10103, name: '周一', answered: 2 }]
  const steps = [
    step(1, '建组', 'group', 'done'), step(2, '泄洪通知', 'message', 'waiting'),
    step(3, '巡堤', 'task', 'asked', { result: { asked } }),
  ]
  const answerTo = (url: string) => (url.endsWith('/plan-runs/r') ? { run, steps } : { items: [] })
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(JSON.stringify(answerTo(url)))))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  const plans = usePlans()
  plans.runs.set('r', run as PlanRun)
  plans.runs.set('old', { ...run, id: 'old', name: '去年', ended: 2 } as PlanRun)
  await plans.loadRun('r')
  useRecord().conferences.set('c', { id: 'c', name: '防汛会商', by: 'wang', start: 1 } as Conference)
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  expect(at('handover-plans').textContent).toMatch(/台风夜 · Ⅳ级响应.*泄洪通知 · .* 执行.*巡堤 · 已超时 · .*吴网格/s)
  expect(at('handover-plans').textContent).not.toMatch(/建组|周一|去年/)
  expect(at('handover-conferences').textContent).toContain('防汛会商')
  hide()
  vi.unstubAllGlobals()
})

it('awaits no signature for a task that was cancelled, or from somebody who has answered it', async () => {
  setActivePinia(createPinia())
  const run = { id: 'r', name: '台风夜', level: 4, started: 1, ended: 9 }
  const asked = [{ number: 10102, name: '吴网格' }, { number: 10103, name: '周一', answered: 2 }]
  const states = ['asked', 'cancelled']
  const steps = states.map((state, n) =>
    ({ run: 'r', n, state, step: { kind: 'task' }, result: { asked, objects: [state] } }))
  const messages = states.map((id) =>
    ({ id, at: 2, from: 10101, from_position: 10901, to: [10102, 10103], text: id, sign: true }) as Message)
  const summaries = states.map((id) => ({ id, unconfirmed: [10102, 10103] }))
  const answerTo = (url: string) =>
    (url.endsWith('/plan-runs/r') ? { run, steps } : { items: url.includes('/deliveries') ? summaries : [] })
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(JSON.stringify(answerTo(url)))))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  useRecord().loadMessages = () => Promise.resolve(messages)
  usePlans().runs.set('r', run as PlanRun)
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  expect(at('handover-awaited').textContent).toContain('asked · 1 人未确认：10102')
  expect(at('handover-awaited').textContent).not.toContain('cancelled')
  hide()
  vi.unstubAllGlobals()
})

it('asks the server for all that the position has yet to sign for, and says if the queue is unknown', async () => {
  setActivePinia(createPinia())
  const old = { id: 'm', at: 1, from: 10102, to: [10901], text: '关闸', precedence: 'routine', sign: true }
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(url.includes('/queue')
    ? new Response('{}', { status: 500 })
    : Response.json({ items: url.endsWith('to=10901&unsigned=1') ? [old] : [] })))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).toMatch(/此处可能不全.*关闸/s))
  hide()
  vi.unstubAllGlobals()
})

it('shows the next shift what nobody has read of the messages to the last one', async () => {
  setActivePinia(createPinia())
  const thread = { to: 10100, from: 10102, count: 2, latest: Date.now(), seq: 7 }
  const answerTo = (url: string) => ({ items: url.endsWith('/unopened-threads') ? [thread] : [] })
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(JSON.stringify(answerTo(url)))))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  useRecord().messages.set('m', { id: 'm', seq: 7, from: 10102, to: [10100], text: '要送药上来', precedence: 'routine' } as Message)
  const hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  expect(at('handover-unopened').textContent).toContain('10102 → 10100（2）：要送药上来')
  hide()
  vi.unstubAllGlobals()
})
