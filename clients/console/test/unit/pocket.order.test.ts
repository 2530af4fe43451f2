import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useFloor } from '../../src/floor/store'
import { useAccount } from '../../src/phone/account'
import { useAsked } from '../../src/phone/asked'
import { useEmergency } from '../../src/phone/emergency'
import { useFeed } from '../../src/phone/feed'
import OrdersView from '../../src/phone/OrdersView.vue'
import { useOutbox } from '../../src/phone/outbox/store'
import StandingOrder from '../../src/phone/StandingOrder.vue'
import UrgentScreen from '../../src/phone/UrgentScreen.vue'
import { useView } from '../../src/phone/view'
import { useSession } from '../../src/session/store'
import type { Alert, Group, InboxItem, Me, Message, OwnNotice, RollCall, Unit } from '../../src/wire/types'
import { at, show } from './page'

type State = ReturnType<typeof useFloor>['view']['state']
const order = (state: string) => ({
  id: 'o', group: 10001, order: '撤离', message: 'm', start: Date.now(), called: [{ unit: 10103, state, absent: true }],
}) as RollCall
async function setTalkKey(...states: State[]) {
  for (const state of states) { useFloor().view.state = state; await nextTick() }
}
const allowReadingTime = () => vi.setSystemTime(Date.now() + 2000)

beforeEach(async () => {
  localStorage.clear()
  vi.useFakeTimers({ toFake: ['Date'] })
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10103 }, rights: [] } as unknown as Me
  useOutbox().write = vi.fn().mockResolvedValue(undefined)
  useFeed().orders.set('o', order('waiting'))
  await vi.waitFor(() => expect(useAsked().list.length).toBe(1))
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('confirms an order that came late when its reader has talked', async () => {
  allowReadingTime()
  await setTalkKey('requesting', 'granted')
  expect(useAsked().list.length).toBe(1) // the order stays on the screen while the talk key is held
  await setTalkKey('idle')
  expect(useOutbox().write).toHaveBeenCalledWith({ kind: 'receipt', message: 'm', state: 'signed', order: 'o' })
  await vi.waitFor(() => expect(useAsked().list).toEqual([]))
})

it('takes no hasty press, refused press or emergency call for a confirmation', async () => {
  await setTalkKey('requesting', 'granted', 'idle')
  allowReadingTime()
  await setTalkKey('requesting', 'denied', 'idle')
  useFloor().emergencyTalks.add('10001')
  await setTalkKey('requesting', 'granted', 'idle')
  expect(useOutbox().write).not.toHaveBeenCalled()
})

it('signs for no order that the server has confirmed by the press', async () => {
  allowReadingTime()
  await setTalkKey('requesting', 'granted')
  useFeed().orders.set('o', order('answered'))
  await setTalkKey('idle')
  expect(useOutbox().write).not.toHaveBeenCalled()
})

it('reports an order that stays on the screen as delivered, not as confirmed', async () => {
  useFeed().messages.set('m', { id: 'm', from: 10001, to: [10001] } as Message)
  vi.setSystemTime(Date.now() + 5000)
  const receipt = { kind: 'receipt', message: 'm', state: 'delivered' }
  await vi.waitFor(() => expect(useOutbox().write).toHaveBeenCalledWith(receipt), { timeout: 4000 })
  expect(useAsked().list.length).toBe(1)
})

it('shows no end of the user’s own alert below somebody else’s', () => {
  const feed = useFeed()
  feed.orders.clear()
  feed.alerts.set('a', { id: 'a', unit: 10104, state: 'raised', raised: Date.now(), stage: 0 })
  useEmergency().cleared = { id: 'b', unit: 10103, state: 'cleared', raised: 1, stage: 0 }
  const hide = show(UrgentScreen)
  expect([!!at('urgent'), at('sos')]).toEqual([true, null])
  hide()
})

it('names the giver, and says that a later order was given', async () => {
  const feed = useFeed()
  feed.units.set(10001, { number: 10001, name: '王值班' } as Unit)
  feed.messages.set('m', { id: 'm', from: 10001, to: [10001] } as Message)
  const hide = show(UrgentScreen)
  expect([at('urgent').textContent?.includes('王值班'), at('later-order')]).toEqual([true, null])
  feed.orders.set('played', { ...order('answered'), id: 'played', order: '演练撤离', start: Date.now() + 2, exercise: '防汛' })
  feed.orders.set('new', { ...order('answered'), id: 'new', order: '改去后山', start: Date.now() + 1 })
  await nextTick()
  expect(at('later-order').textContent).toContain('改去后山')
  hide()
})

function confirmed(id: string, text: string, minutesAgo: number, more: Partial<RollCall> = {}) {
  const start = Date.now() - minutesAgo * 60e3
  useFeed().orders.set(id, { ...order('answered'), id, message: `${id}m`, order: text, start, ...more })
}
function callOff(id: string) {
  const m = { id: 'off', from: 10001, to: [10103], at: Date.now(), precedence: 'flash', text: '已解除', calls_off: id }
  useFeed().messages.set(m.id, m as Message)
}

it('shows and counts every standing order, and opens them with their groups', () => {
  const feed = useFeed()
  feed.orders.clear()
  feed.groups.set(10001, { name: '南湾村' } as Group).set(10002, { name: '巡查组' } as Group)
  confirmed('village', '撤到村委会', 2)
  confirmed('patrol', '撤离堤顶', 1, { group: 10002 })
  const hideLine = show(StandingOrder)
  expect(at('standing-order').textContent).toMatch(/共 2 道.*撤离堤顶.*撤到村委会/s)
  at('standing-order').click()
  expect(useView().sheet).toBe('orders')
  hideLine()
  const hide = show(OrdersView)
  expect(at('orders').textContent).toMatch(/巡查组.*撤离堤顶.*南湾村.*撤到村委会.*此后.*〔巡查组〕撤离堤顶/s)
  hide()
})

it('shows with the call-off of a correction that the first order stands, and what followed it', () => {
  const feed = useFeed()
  feed.orders.clear()
  confirmed('a', '走河边路', 2)
  const later = [{ id: 'bm', order: 'b', at: Date.now() - 60e3, text: '河边路已淹，改走山路' }]
  feed.inbox = { ...feed.inbox, items: [{ id: 'am', order: 'a', later } as InboxItem] }
  callOff('b')
  const hide = show(UrgentScreen)
  expect(at('urgent').textContent).toMatch(/另有 1 道撤离令仍然有效.*已解除.*走河边路.*此后.*河边路已淹/s)
  hide()
  const hideLine = show(StandingOrder)
  expect(at('standing-order').textContent).toMatch(/此后有新消息.*走河边路/s)
  hideLine()
})

it('does not count an order among those that stand when its call-off comes before its list', () => {
  const feed = useFeed()
  feed.orders.clear()
  confirmed('a', '走河边路', 2)
  callOff('a')
  const hide = show(UrgentScreen)
  expect([at('urgent').textContent?.includes('走河边路'), at('others-stand')]).toEqual([false, null])
  hide()
})

it('asks the phone’s next user anew, and tells the site that they have the warning', async () => {
  const [asked, account] = [useAsked(), useAccount()]
  const warning = { id: 'w' } as OwnNotice
  asked.tell(warning, 'delivered')
  await asked.confirm(asked.list[0])
  expect(asked.list).toEqual([])
  account.phone = { id: 'p', secret: 's', user: 'wang', unit: 10103, name: '小王' }
  expect(asked.list.map((u) => u.id)).toEqual(['o'])
  expect(localStorage.getItem('guantong.seen')).toBeNull()
  vi.mocked(useOutbox().write).mockClear()
  asked.tell(warning, 'delivered')
  expect(useOutbox().write).toHaveBeenCalledWith({ kind: 'notice', notice: 'w', state: 'delivered' })
})

it('stops asking for what belongs to an ended exercise, but not for what is real or may still go on', async () => {
  const feed = useFeed()
  await feed.open('li', 10103)
  const exerciseOrder = { ...order('waiting'), exercise: '防汛' }
  const report = (id: string, from: number) =>
    ({ id, from, to: [10001], at: Date.now(), sign: true, exercise: '防汛' }) as Message
  feed.exercise = '防汛'
  feed.orders.set('ours', { ...exerciseOrder, id: 'ours' }).set('theirs', { ...exerciseOrder, id: 'theirs', site: 2 })
  feed.messages.set('report', report('report', 10102)).set('their report', report('their report', 20100))
  const asked = () => useAsked().list.map((u) => u.id).sort()
  expect(asked()).toEqual(['o', 'ours', 'report', 'their report', 'theirs'])
  feed.exercise = ''
  expect(asked()).toEqual(['o', 'their report', 'theirs'])
  feed.orders.set('theirs', { ...exerciseOrder, id: 'theirs', site: 2, end: Date.now() })
  expect(asked()).toEqual(['o', 'their report'])
})

it('names the site of an alert that is not ours', async () => {
  vi.stubGlobal('fetch', (url: string) =>
    Promise.resolve(new Response(url.endsWith('/sites/2/name') ? '{"name":"古市镇"}' : '{}')))
  const feed = useFeed()
  await feed.open('li', 10103)
  feed.orders.clear()
  for (const number of [10100, 20100]) feed.units.set(number, { number, name: '值班员' } as Unit)
  expect([10100, 20100].map(feed.senderOf)).toEqual(['值班员', '其他站点 值班员'])
  feed.alerts.set('a', { id: 'a', unit: 20100, state: 'raised', raised: Date.now() } as Alert)
  const hide = show(UrgentScreen)
  await vi.waitFor(() => expect(at('urgent').textContent).toContain('古市镇 值班员 发出紧急求救'))
  hide()
})

const callList = { id: 'list', kind: 'call_list', order: 'o', order_message: 'm' } as OwnNotice
const askedIDs = () => useAsked().list.map((u) => u.id)

it('asks once for an order and its call list, and again after the confirmation was voided', async () => {
  useFeed().notices.set('list', callList)
  expect(askedIDs()).toEqual(['o'])
  await useAsked().confirm(useAsked().list[0])
  expect(useOutbox().write).toHaveBeenCalledWith({ kind: 'notice', notice: 'list', state: 'confirmed' })
  useFeed().notices.set('later', { ...callList, id: 'later' })
  expect(askedIDs()).toEqual([])
  useFeed().orders.set('o', { ...order('waiting'), called: [{ unit: 10103, state: 'waiting', how: 'voided' }] })
  expect(askedIDs()).toEqual(['later'])
})

it('asks only by the call list if that comes before its order', async () => {
  useFeed().orders.clear()
  useFeed().notices.set('list', callList)
  expect(askedIDs()).toEqual(['list'])
  await useAsked().confirm(useAsked().list[0])
  useFeed().orders.set('o', order('waiting'))
  expect(askedIDs()).toEqual([])
})

it('shows the call list to somebody who has confirmed only the order’s signal', () => {
  useFeed().orders.set('o', order('answered'))
  useFeed().notices.set('list', callList)
  expect(askedIDs()).toEqual(['list'])
})

async function typeHeadCount(text: string): Promise<void> {
  Object.assign(at('head-count'), { value: text }).dispatchEvent(new Event('input'))
  await nextTick()
}

it('sends a head count with the confirmation, and takes a correction while the order stands', async () => {
  let hide = show(UrgentScreen)
  await typeHeadCount('３５人')
  const closesScreen = vi.spyOn(useAsked(), 'confirm').mockResolvedValue()
  at('confirm').click()
  expect(closesScreen).toHaveBeenCalledOnce()
  await vi.waitFor(() => expect(useOutbox().write).toHaveBeenCalledWith({ kind: 'head_count', order: 'o', moved: 35 }))
  hide()

  const confirmed = order('answered')
  useFeed().orders.set('o', { ...confirmed, called: [{ ...confirmed.called[0], moved: 35, counted: 1 }] })
  hide = show(OrdersView)
  expect(at('head-count-recorded').textContent).toBe('已记录：已转移 35 人')
  await typeHeadCount('32')
  at('head-count').closest('form')!.dispatchEvent(new Event('submit'))
  await vi.waitFor(() => expect(useOutbox().write).toHaveBeenLastCalledWith({ kind: 'head_count', order: 'o', moved: 32 }))
  hide()
})
