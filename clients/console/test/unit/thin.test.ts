import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createApp, effectScope, ref } from 'vue'
import OrderDialog from '../../src/groups/OrderDialog.vue'
import OrderList from '../../src/groups/OrderList.vue'
import BurstRow from '../../src/journal/BurstRow.vue'
import { useMatterRows } from '../../src/matter/matters'
import StationTable from '../../src/gateways/StationTable.vue'
import { i18n } from '../../src/i18n'
import { inOrder } from '../../src/phone/chat/entries'
import { useComing } from '../../src/phone/coming'
import SentMarks from '../../src/phone/SentMarks.vue'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { useSites } from '../../src/sites/store'
import { title } from '../../src/situation/words'
import { useFileWays, useWays } from '../../src/thin/ways'
import { draftFileTexts, fileWayText, wayText } from '../../src/thin/words'
import { blank } from '../../src/warnings/form'
import NoticeDelivery from '../../src/warnings/NoticeDelivery.vue'
import WarningForm from '../../src/warnings/WarningForm.vue'
import * as http from '../../src/wire/http'
import type { Alert, Carriage, FileWay, Group, Message, SiteInfo, ThinWay } from '../../src/wire/types'
import { at, show } from './page'

const way: ThinWay = { site: 2, name: '松阳县', state: 'in_line', bearer: 'beidou' }
let scope = effectScope()
beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  vi.spyOn(useLink(), 'up', 'get').mockReturnValue(true)
  scope = effectScope()
})
afterEach(() => { scope.stop(); vi.useRealTimers(); vi.restoreAllMocks() })

it.each<[Partial<ThinWay>, RegExp]>([
  [{ place: 3, wait_ms: 245e3 }, /^经北斗发往松阳县，排第 3 位，约 4 分钟$/],
  [{ place: 1 }, /没有应答，时间无法估计$/],
  [{ state: 'sent', left: 1e12 }, /\d\d:\d\d 已通过北斗发往松阳县，尚无回音$/],
  [{ state: 'needs_fast', held: 'too_large' }, /^内容太长/],
  [{ state: 'further' }, /途中.*时间无法估计$/],
])('puts %o into words', (more, text) => { expect(wayText({ ...way, ...more })).toMatch(text) })

it("asks once for a pause in typing, and forgets another recipient's way", async () => {
  const post = vi.spyOn(http, 'post').mockResolvedValue({ items: [way] })
  const draft = ref({ to: [20100], text: '水', precedence: 'routine' as const })
  const ways = scope.run(() => useWays(() => draft.value))!
  draft.value.text = '水位'
  await vi.advanceTimersByTimeAsync(1000)
  expect([post.mock.calls.length, ways.value]).toEqual([1, [way]])
  draft.value.to = [10100]
  await vi.advanceTimersByTimeAsync(1)
  expect(ways.value).toEqual([])
})

it("keeps the last way while the server can't answer, and drops it after a refusal", async () => {
  const get = vi.spyOn(http, 'get').mockResolvedValueOnce({ items: [way] }).mockRejectedValue(new http.WireError('cut_off', 'no_leader'))
  const up = ref(true)
  vi.spyOn(useLink(), 'up', 'get').mockImplementation(() => up.value)
  const ways = scope.run(() => useWays(() => 'm1'))!
  await vi.advanceTimersByTimeAsync(20e3)
  up.value = false
  await vi.advanceTimersByTimeAsync(20e3)
  expect(ways.value).toEqual([way])
  get.mockRejectedValue(new http.WireError('not_found', 'message_unknown'))
  up.value = true
  await vi.advanceTimersByTimeAsync(1000)
  expect(ways.value).toEqual([])
})

it("doesn't call a phone's message sent while its delivery is unknown", () => {
  const hide = show(SentMarks)
  expect(at('sent-marks').textContent).toBe('本站已受理')
  hide()
})

const order = { id: 'o', group: 10100, start: 1, order: '撤离', message: 'm', called: [] }
it.each([
  ['an order before it is given', '/ways/order', OrderDialog, { to: [10100] }, ''],
  ['an order that is given', '/ways/m', OrderList, { order }, ''],
  ['a warning before it is issued', '/ways/warning', WarningForm, { modelValue: { ...blank(), hazard: '11B01', colour: 'red' } }, ''],
  ['a warning that is issued', '/ways/n', NoticeDelivery, { notice: { id: 'n', at: 1, kind: 'issued' } }, ''],
  ['a burst', '/ways/b', BurstRow, { burst: { id: 'b', talker: 10001, start: 1, duration_ms: 1000, precedence: 'routine' } }, '低音质语音：'],
])('tells the wait of %s', async (_, path, page, props, part) => {
  const answer = (asked: string) => {
    if (asked === '/notices/n') return Promise.resolve({ silent: [{ site: 2 }] })
    if (asked === '/warnings/preview') return Promise.reject(new http.WireError('busy', 'no_leader'))
    return Promise.resolve({ items: asked === path ? [{ ...way, place: 2, wait_ms: 245e3 }] : [] })
  }
  vi.spyOn(http, 'get').mockImplementation(answer)
  vi.spyOn(http, 'post').mockImplementation(answer)
  vi.spyOn(http, 'all').mockResolvedValue([])
  useRecord().carriages.set('b', [{ message: 'b', site: 2, state: 'waiting' } as Carriage])
  const hide = show(page, props)
  await vi.advanceTimersByTimeAsync(1000)
  expect(at('ways').textContent).toBe(`${part}经北斗发往松阳县，排第 2 位，约 4 分钟`)
  hide()
})

it("says that a caller's site may not know of the taking, until it has answered", async () => {
  const alert = { id: 'a', unit: 20001, state: 'acknowledged', acked_by: 'dora', acked_at: 2, raised: 1 } as Alert
  vi.spyOn(http, 'post').mockResolvedValue({ items: [way] })
  const get = vi.spyOn(http, 'get').mockImplementation((path) => Promise.resolve({ items: path === '/untold-takings' ? [alert] : [] }))
  useSession().site = { number: 1 } as SiteInfo
  useSites().names.set(2, '大东坝镇')
  useRecord().alerts.set('a', alert)
  const { rows } = scope.run(useMatterRows)!
  await vi.advanceTimersByTimeAsync(1000)
  expect(rows()[0].line).toContain('大东坝镇尚无回音，可能还不知道已有人接手')
  get.mockResolvedValue({ items: [] })
  await vi.advanceTimersByTimeAsync(5000)
  expect(rows()[0].line).not.toContain('不知道')
})

it.each([[[way], false], [[], true]])('offers speech with a caller only on fast links', async (items, offered) => {
  vi.spyOn(http, 'post').mockResolvedValue({ items })
  useRecord().groups.set(10100, { number: 10100 } as Group)
  useSession().site = { number: 1 } as SiteInfo
  useRecord().alerts.set('a', { id: 'a', unit: 20001, group: 10100, state: 'raised', raised: 1 } as Alert)
  const { rows } = scope.run(useMatterRows)!
  await vi.advanceTimersByTimeAsync(1000)
  expect(rows()[0].actions![0].testid).toBe(offered ? 'alert-a-talk' : 'alert-a-write')
})

it('puts a late answer at the end of a conversation, but before its correction', () => {
  const entry = (id: string, from: number, hlc: number, seq: number) =>
    ({ id, at: hlc, came: 10 * seq, mine: false, message: { from, hlc, seq } as Message })
  const all = [entry('correction', 20001, 2, 1), entry('own', 10001, 3, 2), entry('late', 20001, 1, 3)]
  const speech = { id: 'speech', at: 25, mine: true }
  expect(inOrder([speech, ...all]).map((e) => e.id)).toEqual(['own', 'speech', 'late', 'correction'])
})

it("doesn't call a site cut off before its thin link was tried, and names bearers in words", () => {
  expect(title({ kind: 'site', id: '2', who: '乙镇', state: 'not_tried' })).toBe('乙镇 无联系')
  expect(title({ kind: 'site', id: '2', who: '乙镇', state: 'no_answer', since: 1e12 })).toMatch(/自 .+ 起没有应答/)
  expect(title({ kind: 'link', id: '2', who: '乙镇', what: 'internet' })).toBe('乙镇 链路中断（IP 网络）')
})

it("shows who hears whom, and doesn't say that a silent station hears us", () => {
  vi.spyOn(http, 'get').mockResolvedValue({ items: [] })
  useSites().names.set(2, '甲镇').set(3, '乙镇')
  const root = document.createElement('div')
  const stations = [{ site: 2, call: 'B2', heard_us: 1e12, silent: true, hears: [3] }]
  createApp(StationTable, { stations }).use(i18n).mount(root)
  expect([...root.querySelectorAll('td')].map((c) => c.textContent)).toEqual(['甲镇 B2', '尚未听到', '▲ 没有应答', '乙镇'])
})

const photo: FileWay = { hash: 'sha256:1', kind: 'photo', site: 2, name: '松阳县', state: 'waiting' }

it.each<[Partial<FileWay>, string]>([
  [{}, '照片小图等待发往松阳县'],
  [{ way: { ...way, place: 2, wait_ms: 245e3 } }, '照片小图：经北斗发往松阳县，排第 2 位，约 4 分钟'],
  [{ state: 'arrived' }, '松阳县已收到照片小图，原件等网络恢复后再传'],
  [{ state: 'needs_fast', kind: 'other' }, '附件现在传不了，网络恢复后才发往松阳县'],
  [{ state: 'no_program', kind: 'voice' }, '本站服务器缺少压缩程序，语音要等网络恢复后才发往松阳县'],
])('tells the way of an attachment: %o', (x, text) => {
  expect(fileWayText({ ...photo, ...x })).toBe(text)
})

it('stops asking for the attachments of an old message once no thin link is in their way', async () => {
  const get = vi.spyOn(http, 'get').mockResolvedValueOnce({ items: [photo] }).mockResolvedValue({ items: [] })
  const ways = scope.run(() => useFileWays(() => 'm1', () => 0))!
  await vi.advanceTimersByTimeAsync(1000)
  expect(ways.value).toEqual([photo])
  await vi.advanceTimersByTimeAsync(120e3)
  expect([ways.value, get.mock.calls.length]).toEqual([[], 2])
})

it('tells a writer once for each kind what will become of the attachments', () => {
  const files = ['image/jpeg', 'image/png', 'application/pdf'].map((type) => ({ hash: type, name: type, type, size: 1 }))
  expect(draftFileTexts(files)).toEqual([expect.stringMatching(/^照片只传小图/), expect.stringMatching(/网络恢复后才发出$/)])
})

it('lets a phone learn of a sketch and then of the original, and stops asking', async () => {
  const here = new Set<string>()
  const send = vi.spyOn(http, 'send').mockImplementation((_, path) =>
    (here.has(path) ? Promise.resolve(new Response()) : Promise.reject(new http.WireError('not_found', 'file_on_its_way'))))
  const arrived = vi.fn()
  const { coming, check } = scope.run(() => useComing('h', () => !arrived.mock.calls.length, arrived))!
  await check()
  const seen = []
  for (const path of ['', '/files/h/sketch', '', '/files/h']) {
    here.add(path)
    await vi.advanceTimersByTimeAsync(20e3)
    seen.push([coming.value, arrived.mock.calls.length])
  }
  expect(seen).toEqual([[true, 0], [true, 1], [true, 1], [false, 2]])
  send.mockClear()
  await vi.advanceTimersByTimeAsync(60e3)
  expect(send).not.toHaveBeenCalled()
})
