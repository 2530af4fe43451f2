import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useMap } from '../../src/map/store'
import { useMatterRows } from '../../src/matter/matters'
import { useOutside } from '../../src/messages/outside'
import HandoverSheet from '../../src/positions/HandoverSheet.vue'
import { useQueue } from '../../src/queue/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { useSites } from '../../src/sites/store'
import { toasts } from '../../src/ui/toast'
import { sendHeld } from '../../src/ui/undo'
import { useVoice } from '../../src/voice/store'
import type { Alert, Group, Me, Message, Position, QueueItem, QueuePart, SiteInfo } from '../../src/wire/types'
import { at, everyAt, show, showQueue } from './page'

let items: object[] = []
let threads: object[] = []
const posted: string[] = []
let hide: () => void

beforeEach(() => {
  setActivePinia(createPinia())
  posted.length = toasts.length = items.length = threads.length = 0
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => {
    if (init?.method === 'POST') posted.push(`${url.replace('/api/v1', '')} ${init.body as string}`)
    if (/\/contacts\/|\/incidents\/.*\/reports/.test(url)) return new Promise(() => undefined) // {} would be no such thing
    const list = url.includes('/queue') ? items : url.endsWith('/unopened-threads') ? threads : []
    return Promise.resolve(Response.json({ items: list }))
  })
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  useSession().site = { number: 1 } as SiteInfo
  hide = showQueue(useMatterRows)
})
afterEach(() => { hide(); vi.unstubAllGlobals(); vi.restoreAllMocks() })

/** The server's queue has one matter, `m`. It is taken if its first part has a taker. */
async function serve(own: Partial<QueuePart>[], more: Partial<QueueItem> = {}): Promise<void> {
  const parts = own.map((p, i) => ({ since: i + 1, matter: 'm', news: own.length, ...p }))
  const state = parts[0].taken_by ? 'taken' : 'waiting'
  items = [{ id: 'm', lead: parts[0], parts, counts: { all: parts.length }, state, news: parts.length, ...more }]
  await useQueue().load()
  await new Promise((resolve) => setTimeout(resolve, 2)) // Vue ignores a click that is as old as its listener
}
async function click(id: string): Promise<void> {
  at(id).click()
  await new Promise((resolve) => setTimeout(resolve, 2))
}
const raise = (more: Partial<Alert> = {}) => useRecord().alerts.set('a', {
  id: 'a', unit: 10002, raised: 1, stage: 0, text: '车被冲进河里', state: 'acknowledged', acked_by: 'li', ...more,
})
const write = (id: string, more: object) =>
  useRecord().messages.set(id, { id, from: 10002, at: 2, seq: 2, to: [10101], precedence: 'routine', ...more } as Message)
const sos = { kind: 'sos', object: 'alert', key: 'a', unit: 10002, taken_by: 'li' } as const
const plea = { kind: 'plea', object: 'message', key: 'p', unit: 20002, who: '库尾村', words: '三人被困' } as const
const further = { kind: 'text', object: 'message', key: 't', unit: 10002, words: '水到胸口了', unread: true, over: true } as const
const tones = () => everyAt('matter').map((row) => row.dataset.tone)

it.each([
  ['a plea', plea, 'outside-read', '疑似求救 · 库尾村'],
  ['a need for support', { kind: 'support', object: 'unit', key: '10002', who: '一队' }, 'need-handled', '需要支援 · 一队'],
  ['casualties', { kind: 'casualties', object: 'report', key: 'r', words: '滑坡' }, 'report-take', '伤亡报告 · 滑坡'],
  ['a call-off', { kind: 'call_off', object: 'message', key: 'c', who: '山顶乡', words: '撤离' }, 'outside-read', '山顶乡还没有收到'],
] as const)('keeps %s from its taking until it is ended with a result', async (_, part, button, words) => {
  await serve([{ ...part, unread: true }])
  await click(button)
  await serve([{ ...part, taken_by: 'li' }])
  expect([tones(), at('matter').textContent]).toEqual([['taken'], expect.stringContaining(words)])
  await click('matter-end')
  await click('alert-result-1')
  await sendHeld()
  expect(posted).toEqual(['/matters/m/take {"news":1}', '/matters/m/end {"result":"已处置","news":1}'])
})

it("shows the figures of a township's report before its sender", async () => {
  const report = { kind: 'casualties', object: 'report', key: 'r', words: '洪水', who: '河口镇', unread: true } as const
  await serve([report], { figures: { missing: 2, trapped: 5, dead: 0 } })
  expect(at('matter').textContent).toContain('被困 5 · 失联 2 · 河口镇')
})

it('shows further words in the row of the SOS, marked until they are read, without a repeated sound', async () => {
  raise()
  write('t', { text: further.words, unclear: {}, duty_room: true })
  await serve([sos, further])
  expect([tones(), at('matter').textContent]).toEqual([['taken'], expect.stringMatching(/^求救.*新 1.*车被冲进河里.*水到胸口了/s)])
  expect([!!at('part-new'), useOutside().urgent]).toEqual([true, []])
  await click('matter-read')
  await serve([sos, { ...further, unread: false }])
  expect([posted, at('part-new'), at('matter-read')]).toEqual([['/matters/m/take {"news":2}'], null, null])
  expect(at('matter').textContent).toContain('水到胸口了')
})

it('adds the words of a revoked phone to its person’s open SOS, and says that it gets no replies', async () => {
  raise({ state: 'raised', text: undefined })
  const text = '【手机 高二号 未鉴权】救命，我被困在桥下\n桥西头第三根柱子'
  useRecord().alerts.set('b', { ...useRecord().alerts.get('a')!, id: 'b', raised: 2, device: 'ended phone 1', text })
  await serve([{ ...sos, taken_by: undefined }, { ...sos, key: 'b', taken_by: undefined }])
  expect(at('matter').textContent).toMatch(/收不到回复.*未鉴权.*被困在桥下.*第三根柱子/s)
})

it('names a renamed person once in a row, and each text as of its time', async () => {
  useRecord().units.set(10002, { number: 10002, name: '马接班', kind: 'person', revision: 1 })
  useRecord().pastNames.set(10002, { unit: 10002, names: [{ name: '林志愿', until: 3 }] })
  write('old', { at: 2, text: '早' })
  write('new', { at: 4, text: '晚' })
  const text = { kind: 'text', object: 'message', unit: 10002, who: '马接班', unread: true } as const
  await serve([{ ...text, key: 'unloaded' }, { ...text, key: 'old' }, { ...text, key: 'new' }], { state: undefined })
  expect(at('text-list').textContent.match(/林志愿|马接班/g)).toEqual(['林志愿', '林志愿', '马接班'])
  expect(useMatterRows().rows()[0].gist).toMatch(/^马接班：/)
})

it('lists an escalated need on the map with the name and time of its row', async () => {
  raise({ unit: 10000, state: 'raised', carries: 'plea', raised: 60_000, lat: 28, lon: 119 })
  await serve([{ kind: 'support', object: 'unit', key: '10002', who: '田中', since: 5 }], { alert: 'a' })
  expect(useMap().alerts).toMatchObject([{ name: '需要支援 · 田中', time: 5 }])
})

it('takes the whole matter with the talk button of its SOS', async () => {
  useRecord().groups.set(10100, { number: 10100 } as Group)
  raise({ state: 'raised', acked_by: undefined, group: 10100 })
  await serve([{ ...sos, taken_by: undefined, unread: true }, { ...plea, unread: true }])
  await click('alert-a-talk')
  await vi.waitFor(() => expect(posted).toContain('/matters/m/take {"news":2}'))
})

it('is red again by the event of a further press, while the queue can’t be read', async () => {
  raise()
  await serve([sos])
  useQueue().failed = true
  raise({ state: 'raised', presses: 2 })
  await nextTick()
  expect([tones(), !!at('alert-a-ack')]).toEqual([['life'], true])
})

it('names the present taker, and is passed on and taken over', async () => {
  useRecord().positions.set(10901, { number: 10901, name: '二号席', occupant: 'wang' } as Position)
  raise()
  await serve([sos])
  await click('matter-more')
  await click('matter-pass')
  await click('pass-wang')
  await serve([{ ...sos, taken_by: 'wang' }])
  expect([at('matter').querySelector('.line')!.textContent, at('matter').querySelector('.next')])
    .toEqual(['wang 已接手 · 车被冲进河里', null])
  await click('matter-take-over')
  expect(posted).toEqual(['/matters/m/pass {"to":"wang"}', '/matters/m/pass {}'])
})

it('says, with one sound, that the caller is safe', async () => {
  const sound = vi.spyOn(useVoice().tones, 'sound').mockImplementation(() => undefined)
  raise()
  for (const safe of [undefined, 5, 5]) await serve([sos], { safe })
  expect([at('matter-safe').textContent, sound.mock.calls]).toEqual(['报平安', [['message']]])
})

it('says who handles it at another site, and needs only reading once it has ended there', async () => {
  useSites().names.set(2, '古市镇')
  const theirs = { ...plea, unread: true, taken_by: 'zhou@2' }
  await serve([theirs])
  expect(at('matter').textContent).toMatch(/古市镇 zhou 已接手/)
  await serve([{ ...theirs, over: true }], {
    ended_by: 'zhou@2', results: [{ by: 'zhou@2', at: 9, text: '三人获救' }],
  })
  expect([tones(), at('matter-end'), at('matter').querySelector('.line')!.textContent])
    .toEqual([['waiting'], null, '古市镇 zhou 已结束：三人获救'])
  await click('matter-read')
  expect(posted).toEqual(['/matters/m/take {"news":1}'])
})

it('names the dispatchers of other sites, also the one who handles a report below', async () => {
  useSites().names.set(2, '古市镇')
  const names = { far_names: { 'zhou@2': '周敏' } }
  await serve([{ ...plea, taken_by: 'zhou@2' }], names)
  expect(at('matter').textContent).toMatch(/古市镇 周敏 已接手/)
  await serve([{ kind: 'casualties', object: 'report', key: 'r', unread: true }], { below: [{ by: 'zhou@2' }], ...names })
  expect([tones(), at('matter').querySelector('.line')!.textContent]).toEqual([['life'], '古市镇 周敏 处置中'])
})

it('lets a plea rest that was taken before the upgrade is confirmed', async () => {
  write('p', { text: plea.words, plea: {} })
  await serve([{ ...plea, unread: true, taken_by: 'li' }])
  expect([tones(), at('matter-read'), useOutside().urgent]).toEqual([['taken'], null, []])
})

it('leaves the dialog of an end when new words come', async () => {
  raise()
  await serve([sos])
  await click('alert-a-clear')
  await serve([sos, further])
  expect([at('alert-result'), toasts.at(-1)?.text]).toEqual([null, expect.stringContaining('又有新的内容')])
})

it('sends a typed result although a colleague has ended the matter first', async () => {
  await serve([{ ...plea, taken_by: 'li' }])
  await click('matter-end')
  ;(at('alert-result') as HTMLInputElement).value = '一人送医'
  at('alert-result').dispatchEvent(new Event('input'))
  items = []
  await useQueue().load()
  await vi.waitFor(() => expect(at('matter-ended')).not.toBeNull())
  await click('alert-result-1')
  await sendHeld()
  expect(posted).toEqual(['/matters/m/end {"result":"已处置：一人送医","news":1}'])
})

it('ends one caller’s missed call in the gathered row', async () => {
  const call = { kind: 'missed_call', object: 'call', unread: true, news: 1 } as const
  await serve([{ ...call, key: 'c', matter: 'first' }, { ...call, key: 'd', matter: 'second' }], { state: undefined })
  everyAt('missed-end')[1].click()
  await vi.waitFor(() => at('alert-result-2').click())
  await sendHeld()
  expect(posted).toEqual(['/matters/second/end {"result":"误报","news":1}'])
})

it('stands once on the hand-over sheet, with its present taker', async () => {
  hide()
  raise()
  write('t', { text: further.words, unclear: {}, sign: true, to: [10901], at: Date.now() })
  threads = [{ from: 10002, to: 10901, count: 1, seq: 2, latest: Date.now() }]
  useRecord().loadMessages = () => Promise.resolve([...useRecord().messages.values()])
  await serve([{ ...sos, taken_by: 'wang' }, further])
  hide = show(HandoverSheet, { position: { number: 10901, name: '值班席' }, doing: 'take' })
  await vi.waitFor(() => expect(at('handover').textContent).not.toContain('正在核对'))
  expect(at('handover-matters').textContent).toMatch(/求救.*wang 已接手 · 水到胸口了 · 车被冲进河里/s)
  expect(at('handover').textContent.match(/10002|水到胸口了/g)).toEqual(['10002', '水到胸口了'])
})

it('names the taker’s position, but gives no number for one of another site', async () => {
  useRecord().positions.set(10901, { number: 10901, name: '值班席' } as Position)
  raise({ acked_position: 10901 })
  await serve([sos])
  expect(at('matter').textContent).toContain('已接手 · 值班席')
  raise({ acked_by: 'zhou@3', acked_position: 30901 })
  await serve([{ ...sos, taken_by: 'zhou@3' }])
  expect(at('matter').textContent).not.toContain('30901')
})
