import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it } from 'vitest'
import { nextTick } from 'vue'
import { useMatterRows } from '../../src/matter/matters'
import { linesOf } from '../../src/duty/lines'
import { useFloor } from '../../src/floor/store'
import TalkLine from '../../src/floor/TalkLine.vue'
import GroupRow from '../../src/groups/GroupRow.vue'
import { useOrdered } from '../../src/groups/ordered'
import { openOrders } from '../../src/groups/orders'
import BurstRow from '../../src/journal/BurstRow.vue'
import { messageRows } from '../../src/messages/table'
import { useMap } from '../../src/map/store'
import { useAsked } from '../../src/phone/asked'
import { useEmergency } from '../../src/phone/emergency'
import { useFeed } from '../../src/phone/feed'
import { useRadio } from '../../src/phone/radio'
import TeamView from '../../src/phone/TeamView.vue'
import TalkView from '../../src/phone/TalkView.vue'
import { useRecord } from '../../src/record/store'
import { useDeadlineRow } from '../../src/reports/report_rows'
import { useReports } from '../../src/reports/store'
import { useSession } from '../../src/session/store'
import SituationList from '../../src/situation/SituationList.vue'
import { detail, lineOf } from '../../src/situation/words'
import type { Alert, Burst, Group, Me, Message, ReportChain, RollCall, SiteInfo } from '../../src/wire/types'
import { at, serveQueue, show, showQueue } from './page'

const ME = 10103
const group = { number: 10001, name: '抢险二组', kind: 'talk', precedence: 'routine' } as Group
const order = (id: string, start: number, exercise?: string) =>
  ({ id, group: 10001, order: '撤离', by: 'li', start, exercise, called: [{ unit: ME, state: 'waiting' }] }) as RollCall
const shownMark = () => (at('drill') ?? at('real'))?.textContent ?? ''

beforeEach(() => {
  localStorage.clear()
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: ME }, rights: [] } as unknown as Me
})

it.each([
  { site: '', exercise: '防台', mark: '演练' },
  { site: '防台', exercise: undefined, mark: '非演练' },
  { site: '', exercise: undefined, mark: '' },
])('shows a signal of exercise $exercise at a site with exercise $site as $mark', ({ site, exercise, mark }) => {
  useSession().site = { number: 1, exercise: site } as SiteInfo
  const [feed, signal] = [useFeed(), { talker: 10002, name: '撤离信号', emergency: true, exercise }]
  feed.exercise = site
  feed.groups.set(10001, group)
  useRadio().choose(10001)
  useFloor().change('10001', { listen: true })
  useFloor().states.set('10001', { ...signal, talk: '10001', burst: 'b', seats: [], hearing: 1 })
  const burst = { ...signal, id: 'b', start: 1, duration_ms: 3000, groups: [10001] } as Burst
  const item = { kind: 'talk' as const, id: 'b', who: '撤离信号', state: 'emergency', exercise }
  const views = {
    card: () => show(GroupRow, { group, patching: false, chosen: false }),
    line: () => show(TalkLine),
    recent: () => show(BurstRow, { burst, compact: true }),
    phone: () => show(TalkView),
    screen: () => show(SituationList, {
      name: 'talking', heading: '', room: 2, part: { total: 1, rows: [lineOf(item, { exercise: site, time: 2 })] },
    }),
  }
  for (const [view, open] of Object.entries(views)) {
    const hide = open()
    expect(document.body.textContent, view).toContain('撤离信号')
    expect(shownMark(), view).toBe(mark)
    hide()
  }
})

it('puts an older real order above an exercise’s at the desk', () => {
  const orders = [order('played', Date.now(), '防台'), order('real', Date.now() - 1000)]
  for (const r of orders) useRecord().rollcalls.set(r.id, r)
  expect(openOrders(orders).map((r) => r.id)).toEqual(['real', 'played'])
  expect(useOrdered().open.map((r) => r.id)).toEqual(['real', 'played'])
})

it('keeps an exercise’s order off the phone while its user’s call for help may be real', async () => {
  const [feed, asked] = [useFeed(), useAsked()]
  const shown = async () => { await nextTick(); return asked.list.map((u) => u.id) }
  const setOwnAlert = (state: string, exercise?: string) =>
    feed.alerts.set('a', { id: 'a', unit: ME, raised: Date.now(), state, exercise } as Alert)
  feed.exercise = '防台'
  feed.orders.set('played', order('played', Date.now(), '防台'))
  useEmergency().part = 1
  setOwnAlert('raised', '防台')
  expect(await shown()).toEqual(['played']) // the emergency button is still held
  useEmergency().part = 0
  expect(await shown()).toEqual([])
  setOwnAlert('acknowledged', '防台')
  expect(await shown()).toEqual(['played'])
  setOwnAlert('acknowledged')
  feed.orders.set('real', order('real', Date.now()))
  expect(await shown()).toEqual(['real'])
  setOwnAlert('cleared')
  expect(await shown()).toEqual(['real', 'played'])
})

it('shows a marked flash message on a phone that calls for help', async () => {
  const [feed, asked] = [useFeed(), useAsked()]
  const at = Date.now() + 1000
  feed.exercise = '防台'
  feed.alerts.set('a', { id: 'a', unit: ME, raised: at, state: 'acknowledged' } as Alert)
  const answer = { id: 'm', from: 10002, to: [ME], text: '不要下楼', precedence: 'flash', sign: true, at, exercise: '防台' }
  feed.messages.set('m', answer as Message)
  await nextTick()
  expect(asked.list.map((u) => u.id)).toEqual(['m'])
})

it.each([['防台', undefined, true], ['防台', '防台', false], ['', undefined, false]])(
  'tells a dispatcher in exercise %j that the answer to an alert of exercise %j would be marked: %j', (site, exercise, told) => {
    useSession().site = { number: 1, exercise: site } as SiteInfo
    useSession().me!.rights = ['talk_anywhere']
    useRecord().alerts.set('a', { id: 'a', unit: 20002, raised: 1, state: 'raised', stage: 0, exercise })
    const hide = showQueue(useMatterRows)
    expect(!!at('answer-marked')).toBe(told)
    hide()
  })

it('marks an exercise’s order in a team leader’s list of missing people', () => {
  const r = order('played', Date.now(), '防台')
  useFeed().orders.set(r.id, { ...r, called: [...r.called, { unit: 10104, state: 'waiting' }] })
  const hide = show(TeamView)
  expect(at('unconfirmed').textContent).toContain('演练撤离')
  hide()
})

it('logs the beginning and the end of an exercise, and who confirmed only a signal', () => {
  const x = { id: 'x', name: '防台', by: 'li' }
  const texts = linesOf({
    exercises: [{ ...x, at: 1 }, { ...x, at: 3, ended: true }],
    roll_calls: [order('o', 2)], signal_only: [{ order: 'o', names: ['值班电话'] }],
  }).map((l) => l.text)
  expect(texts).toEqual(['开始演练：防台', expect.stringContaining('值班电话只确认了撤离信号'), '结束演练：防台'])
  expect(detail({ kind: 'order', id: 'o', state: 'confirmed', of: 1, signal_only: ['值班电话'] }))
    .toBe('全部 1 人已确认 · 值班电话只确认了撤离信号')
})

it('marks an exercise’s messages in their table', () => {
  const m = { from: 10002, to: [ME], text: '决堤', precedence: 'flash', at: 1, hlc: 1, seq: 1 } as Message
  expect(messageRows([m, { ...m, hlc: 2, exercise: '防台' }]).slice(1).map((row) => row[3])).toEqual(['决堤', '【演练】决堤'])
})

it('marks an exercise’s alert on the map', () => {
  const alert = { unit: 10002, state: 'raised', lat: 28.4, lon: 119.5 }
  useRecord().alerts.set('real', { ...alert, id: 'real', raised: 2 } as Alert)
  useRecord().alerts.set('played', { ...alert, id: 'played', raised: 1, exercise: '防台' } as Alert)
  expect(useMap().points.map((p) => p.name)).toEqual(['10002', '【演练】10002'])
})

it('marks the deadline of an exercise’s report', async () => {
  const chain = { incident: 'i', title: '滑坡', due: 1, waiting: 0, exercise: '防台' } as ReportChain
  useReports().chains.set('i', chain)
  useSession().me = { user: { name: 'li' }, rights: ['talk_anywhere'] } as unknown as Me
  await serveQueue([{ kind: 'deadline', object: 'incident', key: 'i', words: '滑坡', due: 1, exercise: '防台' }])
  const hide = showQueue(useDeadlineRow)
  expect(at('task-i').textContent).toMatch(/演练.*滑坡.*超时/s)
  hide()
})
