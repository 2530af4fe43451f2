import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import BoardList from '../../src/warnings/BoardList.vue'
import { blank } from '../../src/warnings/form'
import { useNoticeRow } from '../../src/warnings/notice_row'
import NoticeDelivery from '../../src/warnings/NoticeDelivery.vue'
import { dropAllClears } from '../../src/warnings/own'
import { useOwnNoticeMatters } from '../../src/warnings/own_matters'
import PeopleTab from '../../src/warnings/PeopleTab.vue'
import { matches, type State } from '../../src/warnings/recipients'
import { useWarnings } from '../../src/warnings/store'
import WarningForm from '../../src/warnings/WarningForm.vue'
import WarningsPage from '../../src/warnings/WarningsPage.vue'
import { question } from '../../src/ui/ask'
import { setServerTime } from '../../src/ui/time'
import type { Event, Me, NoticeInfo, OwnNotice, QueuePart, Recipient, SiteInfo, Unit, WarningDraft } from '../../src/wire/types'
import { at, rowsOf, serveQueue, show, showQueue } from './page'

let posted: { path: string; body: WarningDraft & { state: string }; key: string }[]
let reachable: boolean
let watchers: ((ev: Event) => void)[]
let hide: () => void
const advance = (ms = 0) => vi.advanceTimersByTimeAsync(ms)

beforeEach(() => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  ;[posted, reachable, watchers] = [[], true, []]
  useSession().me = { user: { name: 'wangfang' }, unit: { number: 10102 }, rights: ['warn'] } as unknown as Me
  useRecord().watch = (f) => { watchers.push(f) }
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    const key = (init.headers as Record<string, string>)['Idempotency-Key']
    if (init.method === 'POST') {
      const body = JSON.parse(String(init.body)) as WarningDraft & { state: string }
      posted.push({ path: url.replace('/api/v1', ''), body, key })
    }
    const answer = { id: 'new', items: [], people: 7, warning: { parts: [{ period: {}, texts: [{ headline: '暴雨' }] }] } }
    return reachable ? Promise.resolve({ ok: true, text: () => Promise.resolve(JSON.stringify(answer)) }) : Promise.reject(new Error('no network'))
  })
})
afterEach(() => { hide(); vi.useRealTimers(); vi.unstubAllGlobals() })

it('stands in the queue until it is confirmed, and brings the confirmation through an outage', async () => {
  hide = showQueue(useOwnNoticeMatters)
  const data: OwnNotice = { id: 'n', kind: 'alert', colour: 'red', title: '<b>暴雨</b>', exercise: '防汛演练', at: 1 }
  for (const f of watchers) f({ seq: 1, at: 1, type: 'own_notice', key: 'n', data })
  await advance()
  expect(at('own-warning').textContent).toMatch(/演练.*<b>暴雨<\/b>/)
  expect(posted.map((p) => p.body.state)).toEqual(['delivered']) // nobody has touched the desk
  reachable = false
  at('own-confirm').click()
  await advance(6000)
  expect(at('own-warning')).toBeNull()
  ;[reachable, posted] = [true, []]
  await advance(20000)
  expect(posted.map((p) => [p.path, p.body.state])).toEqual([['/notices/n/receipts', 'confirmed']])
})

it('shows no old all-clear behind a newer warning', async () => {
  hide = showQueue(useOwnNoticeMatters)
  const allClear: OwnNotice = { id: 'c', kind: 'cancel', colour: 'red', title: '预警解除', at: 1 }
  const newWarning: OwnNotice = { id: 'n', kind: 'alert', colour: 'red', title: '暴雨', at: 2 }
  let items = [allClear]
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(JSON.stringify({ items }))))
  ;[useRecord().loaded, useLink().up] = [true, true]
  await vi.waitFor(() => expect(at('own-warning').textContent).toContain('预警解除'))
  items = [newWarning, { ...allClear, cause: 'replaced' }]
  for (const f of watchers) f({ seq: 1, at: 2, type: 'own_notice', key: 'n', data: newWarning })
  await vi.waitFor(() => expect(at('own-warning').textContent).toContain('暴雨'))
  at('own-confirm').click()
  await vi.waitFor(() => expect(at('own-warning')).toBeNull())
})

it('shows no old all-clear if the link fails just after a newer warning', async () => {
  hide = showQueue(useOwnNoticeMatters)
  const allClear: OwnNotice = { id: 'c', kind: 'cancel', colour: 'red', title: '预警解除', at: 1 }
  const newWarning: OwnNotice = { id: 'n', kind: 'alert', colour: 'red', title: '暴雨', at: 2 }
  reachable = false
  for (const data of [allClear, newWarning]) {
    for (const f of watchers) f({ seq: 1, at: 2, type: 'own_notice', key: data.id, data })
  }
  await advance()
  expect(at('own-warning').textContent).toContain('暴雨')
  at('own-confirm').click()
  await advance(6000)
  expect(at('own-warning')).toBeNull()
})

it('issues only what was counted, and under the same ID after a lost answer', async () => {
  const warnings = useWarnings()
  warnings.form = { ...blank(), hazard: '11B03', colour: 'blue' }
  hide = show(WarningForm, { modelValue: warnings.form })
  const button = at('warning-send') as HTMLButtonElement
  await advance(1000)
  at('colour-red').click()
  await advance()
  expect(button.disabled).toBe(true)
  await advance(1000)
  for (reachable of [false, true]) {
    expect(warnings.form).toBeDefined()
    button.click()
    question.value!.answer(true)
    await advance()
  }
  const sent = posted.filter((p) => p.path === '/warnings')
  expect(sent.map((p) => [p.key, p.body.colour])).toEqual([[sent[0].key, 'red'], [sent[0].key, 'red']])
  expect([warnings.form, warnings.chosen]).toEqual([undefined, 'new'])
})

it('counts the people of a stalled site as unreachable in the chips and the list', async () => {
  const stalled = [{ site: 2, name: '古市镇', people: 3 }]
  const tally = { listed: 10, sent: 4, delivered: 4, confirmed: 2, unreachable: 3, to_call: 0 }
  const notice = { id: 'n', kind: 'alert', colour: 'red', at: 1, listed: 1, tally, stalled } as NoticeInfo
  const waiting = { site: 2, unit: 20100, name: '值班员' }
  vi.stubGlobal('fetch', (url: string) => {
    const people = url.includes('unreachable') ? [] : [waiting]
    const items = url.includes('/notice-gaps') ? [{ notice: 'n', stalled }] : people
    const answer = url.endsWith('/notices/n') ? notice : { items }
    return Promise.resolve({ ok: true, text: () => Promise.resolve(JSON.stringify(answer)) })
  })
  useWarnings().take(notice)
  hide = show(NoticeDelivery, { notice })
  await advance(1000)
  expect(at('delivery-people').textContent).toMatch(/古市镇.*3 人至今没有发出.*无法送达\s*6/s)
  expect(at('delivery-people').textContent).not.toContain('待发送')
  hide()
  hide = show(PeopleTab, { notice, modelValue: { state: '' } })
  await advance(1000)
  expect(at('person-20100').textContent).toContain('无法送达')
})

/** Shows how far a notice got, with a server that has these recipients. */
async function showDelivery(notice: NoticeInfo, people: Recipient[]): Promise<void> {
  vi.stubGlobal('fetch', (url: string) => {
    const state = /state=(\w+)/.exec(url)?.[1] as State | undefined
    const answer = url.endsWith('/notices/n') ? notice : { items: people.filter((r) => state && matches({ state }, r)) }
    return Promise.resolve({ ok: true, text: () => Promise.resolve(JSON.stringify(answer)) })
  })
  useWarnings().take(notice)
  hide = show(NoticeDelivery, { notice })
  await advance(1000)
}

it("doesn't advise passing on an all-clear that a newer warning has overtaken", async () => {
  const tally = { listed: 3, sent: 1, delivered: 1, confirmed: 0, unreachable: 2, withheld: 1, to_call: 0 }
  const silent = [{ site: 2, name: '古市镇', reason: 'link_down' }]
  await showDelivery({ id: 'n', kind: 'cancel', at: 1, listed: 1, tally, silent, newer: ['w'] } as NoticeInfo, [
    { site: 1, unit: 10001, name: '测试甲', unreachable: 'warned_again' },
    { site: 1, unit: 10002, name: '测试乙', unreachable: 'text_failed' },
  ] as Recipient[])
  expect(at('notice-overtaken').textContent).toContain('不要再转告解除')
  expect(at('delivery-sites').textContent).toMatch(/古市镇.*先看仍生效的预警/s)
  expect(at('delivery-people').textContent).toMatch(/测试乙.*先看仍生效的预警.*无法送达\s*1.*另有 1 人在仍生效的预警范围内/s)
  expect(at('notice-delivery').textContent).not.toMatch(/测试甲|请.*电话/)
  expect(useWarnings().gapsOf(useWarnings().open[0]).people).toBe(1)
})

it('says once why 301 people are not reached, and names the leaders first', async () => {
  const duties: Record<number, string> = { 100: '副镇长', 200: '网格员', 300: '古市镇镇长' }
  const people = Array.from({ length: 301 }, (_, i) =>
    ({ site: 1, unit: 10001 + i, name: `村民${i}`, duty: duties[i], unreachable: 'no_gateway' }))
  const tally = { listed: 301, sent: 0, delivered: 0, confirmed: 0, unreachable: 301, to_call: 0 }
  await showDelivery({ id: 'n', kind: 'alert', at: 1, listed: 1, tally } as NoticeInfo, people as Recipient[])
  expect(at('delivery-people').textContent.split('没有可用的短信')).toHaveLength(2)
  expect(at('shared-cause').textContent).toMatch(/301.*村民300.*村民100.*村民200.*村民0.*展开其余 293/s)
})

it('keeps a real all-clear when an exercise or a call list comes', () => {
  const known = new Map<string, OwnNotice>([['c', { id: 'c', kind: 'cancel', colour: 'red', title: '预警解除', at: 1 }]])
  const next: OwnNotice = { id: 'n', kind: 'alert', colour: 'red', title: '暴雨', at: 2 }
  const news: OwnNotice[] = [{ ...next, exercise: '防汛' }, { ...next, kind: 'call_list' }, next]
  expect(news.map((n) => dropAllClears(known, n))).toEqual([false, false, true])
})

it('names the people whose text has no delivery report after 45 seconds', async () => {
  const tally = { listed: 2, sent: 2, delivered: 1, confirmed: 0, to_call: 0 }
  const [sent, issued] = [{ at: 1, means: 'text' }, Date.now()]
  setServerTime(issued)
  await showDelivery({ id: 'n', kind: 'alert', at: issued, listed: 1, tally } as NoticeInfo, [
    { site: 1, unit: 10001, name: '测试甲', sent }, { site: 1, unit: 10002, name: '测试乙', sent, delivered: sent },
  ] as Recipient[])
  expect(at('unreported')).toBeNull()
  setServerTime(issued + 46_000)
  await advance(1000)
  expect(at('unreported').textContent).toMatch(/^1 人还没有送达回执.*：测试甲。/)
})

it('names a site that has lifted the warning, and no longer says that it calls its people', async () => {
  const silent = [{ site: 3, name: '岩坦镇', reason: 'cancelled_there' }]
  const tally = { listed: 1, sent: 0, delivered: 0, confirmed: 0, unreachable: 1, to_call: 1 }
  const notice = { id: 'n', kind: 'alert', colour: 'red', at: 1, listed: 1, tally, silent } as NoticeInfo
  vi.stubGlobal('fetch', (url: string) => {
    const person = { site: 3, unit: 30100, name: '赵建岩', unreachable: 'no_answer' }
    const items = url.includes('/notice-gaps') ? [{ notice: 'n', silent }] : [person]
    const answer = url.endsWith('/notices/n') ? notice : { items }
    return Promise.resolve({ ok: true, text: () => Promise.resolve(JSON.stringify(answer)) })
  })
  useWarnings().take(notice)
  hide = show(NoticeDelivery, { notice })
  await advance(1000)
  expect(at('delivery-sites').textContent).toMatch(/岩坦镇.*已解除此预警.*请电话/s)
  expect(at('delivery-people').textContent).toMatch(/赵建岩.*不再叫应/s)
  expect(at('delivery-people').textContent).not.toMatch(/负责叫应|未计入/)
})

it.each([['callboard', 'w'], ['warnings', 'c']] as const)('opens a call list only on request (%s)', async (on, id) => {
  const warnings = useWarnings()
  for (const n of [{ id: 'w', kind: 'alert' }, { id: 'c', kind: 'call_list' }]) {
    warnings.take({ ...n, colour: 'red', at: 1, by: 'li', audience: {}, tally: {} } as NoticeInfo)
  }
  await warnings.show('c', on)
  hide = show(WarningsPage, {})
  expect(warnings.chosen).toBe(id)
})

it('says that an overdue person was deleted from the address book', async () => {
  const items = [10201, 10202].map((unit) => ({ site: 1, unit, listed: 1, rule: 1, must_confirm: true, overdue: 2 }))
  vi.stubGlobal('fetch', (url: string) => Promise.resolve({
    ok: true, text: () => Promise.resolve(JSON.stringify({ items: url.includes('/recipients') ? items : [] })),
  }))
  useSession().site = { number: 1 } as SiteInfo
  useRecord().loaded = true
  useRecord().units.set(10201, { number: 10201 } as Unit)
  hide = show(BoardList, { notice: { id: 'n' }, list: 'overdue' })
  await advance(1000)
  expect(at('board-10201').textContent).not.toContain('已从通讯录删除')
  expect(at('board-10202').textContent).toContain('已从通讯录删除')
})

it.each<[Partial<QueuePart>, string, string]>([
  [{ to_call: 35, count: 60, total: 198 }, '35 人待叫应 · 198 人中 60 人未确认', '叫应'],
  [{ unreachable: 6, count: 8, total: 10 }, '6 人无法送达', '查看'],
  [{ who: '古市镇', outlets: 1 }, '古市镇没有收到 · 1 个渠道没有发出', '查看'],
])("gives a warning's row the queue's figures, also without its own list: %j", async (figures, line, next) => {
  useSession().me!.rights = ['talk_anywhere']
  await serveQueue([{ kind: 'unconfirmed', object: 'notice', key: 'n', words: '暴雨', ...figures }])
  expect(rowsOf(useNoticeRow).value.map((m) => [m.line, m.next?.label])).toEqual([[line, expect.stringContaining(next)]])
})
