import { createPinia, disposePinia, getActivePinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { h, nextTick } from 'vue'
import { useAccount } from '../../src/phone/account'
import { useEmergency } from '../../src/phone/emergency'
import EmergencyState from '../../src/phone/EmergencyState.vue'
import { useFeed } from '../../src/phone/feed'
import { carry } from '../../src/phone/outbox/carry'
import type { Task } from '../../src/phone/outbox/item'
import { memory } from '../../src/phone/outbox/shelf'
import { useOutbox } from '../../src/phone/outbox/store'
import StatusKeys from '../../src/phone/StatusKeys.vue'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { useSettings } from '../../src/ui/settings'
import { now } from '../../src/ui/time'
import type { Alert, Event, Me, Message, NamedMatter } from '../../src/wire/types'
import { at, show } from './page'

const ME = 10001
const NAMES = { wang: '王敏', 'wu@2': '平江县 wu' }
let site: { matter?: NamedMatter; upgraded: boolean; reachable: boolean; posts: string[] }
let watchers: ((ev: Event) => void)[]
let alert: Alert
let hide: () => void

const matterOf = (more: Partial<NamedMatter> = {}): NamedMatter => ({
  id: 'm', state: 'waiting', kind: 'sos', unit: ME, opened: alert.raised, news: 1, names: NAMES,
  parts: [{ kind: 'sos', object: 'alert', id: 'a', since: alert.raised, n: 1 }], ...more,
})
const refusal = (fault: string, reason: string, status: number) =>
  new Response(JSON.stringify({ error: { fault, reason } }), { status })
function answer(path: string, method: string, body: { text?: string }): Response | object {
  if (method !== 'GET') site.posts.push([path.replace(/[0-9a-f]{32}/, 'ID'), body.text].join(' ').trim())
  if (path === '/me/matters') return { items: site.matter && site.matter.state !== 'ended' ? [site.matter] : [] }
  if (path === '/alerts') { site.matter ??= matterOf(); return alert }
  if (path.endsWith('/clear')) {
    return site.matter ? { ...alert, state: 'cleared', cleared_by: 'li' } : refusal('not_allowed', 'right_missing', 403)
  }
  if (!path.startsWith('/matters/')) return {}
  if (!site.matter) return refusal('not_found', 'matter_unknown', 404)
  if (method === 'GET') return site.matter
  return site.upgraded ? (site.matter = { ...site.matter, safe: Date.now() }) : refusal('conflict', 'not_all_upgraded', 409)
}
const emit = (type: string, data: object) => { for (const w of watchers) w({ type, data } as Event) }
function changeAlert(more: Partial<Alert>): void {
  useFeed().alerts.set('a', alert = { ...alert, ...more })
  emit('alert', alert)
}
function changeMatter(more: Partial<NamedMatter>): void {
  emit('matter', { ...site.matter = matterOf(more), names: undefined })
}
async function connect(): Promise<void> {
  useLink().up = true
  await vi.waitFor(() => { useOutbox().kick(); expect(useOutbox().waiting).toEqual([]) })
}
async function call(): Promise<void> {
  site.matter = matterOf()
  useLink().up = true
  changeAlert({})
  await vi.waitFor(() => expect(useEmergency().matter).toBeDefined())
}
const says = (id: string, text: string | RegExp) => vi.waitFor(() => expect(at(id)?.textContent).toMatch(text))
/** Items are ordered by the millisecond of their writing. */
const later = () => vi.setSystemTime(Date.now() + 5)
async function write(task: Task): Promise<void> { later(); await useOutbox().write(task); later() }
const text = (words: string): Task => ({ kind: 'message', to: [], text: words, precedence: 'routine', files: 0, fit: false })
const message = (more: Partial<Message>) => ({ at: Date.now(), hlc: Date.now(), precedence: 'routine', ...more }) as Message

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() })
  localStorage.clear()
  setActivePinia(createPinia())
  useSettings().locale = 'zh-CN'
  useSession().me = { user: { name: 'li' }, unit: { number: ME }, rights: [] } as unknown as Me
  useAccount().phone = { id: 'p', secret: 's', user: 'li', unit: ME, name: '李' }
  alert = { id: 'a', unit: ME, state: 'raised', raised: now.value = Date.now(), stage: 0 }
  site = { upgraded: true, reachable: true, posts: [] }
  watchers = []
  vi.spyOn(useFeed(), 'watch').mockImplementation((w) => { watchers.push(w) })
  vi.spyOn(useLink(), 'ask').mockResolvedValue({ t: 'ok' })
  vi.stubGlobal('fetch', (url: string, init: { method: string; body?: string }) => {
    if (!site.reachable) return Promise.reject(new TypeError('no network'))
    const reply = answer(url.replace(/^.*\/api\/v1|\?.*$/g, ''), init.method, JSON.parse(init.body ?? '{}') as object)
    return Promise.resolve(reply instanceof Response ? reply : new Response(JSON.stringify(reply)))
  })
  useOutbox().use(memory(), carry)
  hide = show({ render: () => [h(EmergencyState, { roomy: true }), h(StatusKeys)] })
})
afterEach(() => {
  hide()
  useLink().up = false
  useSession().phase = 'login'
  disposePinia(getActivePinia()!) // its stores follow the clock, and would become the next test's
  vi.unstubAllGlobals()
  vi.useRealTimers()
})

it('names who has taken the SOS, who has it after a hand-over, and who has ended it with which result', async () => {
  await call()
  await says('sos-state', '等待值班员接手')
  changeAlert({ state: 'acknowledged', acked_at: Date.now() })
  changeMatter({ state: 'taken', taken_by: 'wang' })
  await says('sos-state', '王敏 已接手')
  changeMatter({ state: 'taken', taken_by: 'wu@2' })
  await says('sos-state', '平江县 wu 已接手')
  changeAlert({ state: 'cleared', cleared_by: 'wu@2', cleared_at: Date.now() })
  // The caller's own duty room has yet to read it.
  changeMatter({ state: 'taken', ended_by: 'wu@2', results: [{ by: 'wu@2', at: 1, text: '两人已救出' }] })
  await says('sos', /平江县 wu 已结束您的求救.*结果：两人已救出/s)
  expect([at('safe'), at('sos-text')]).toEqual([null, null])
})

it('reads the matter on the events of its alert, which are all until an upgrade is confirmed', async () => {
  await call()
  site.matter = matterOf({ state: 'taken', taken_by: 'wang' })
  changeAlert({ state: 'acknowledged' })
  await says('sos-state', '王敏 已接手')
  site.matter = undefined
  changeAlert({ state: 'cleared', cleared_by: 'wang', result: '已救出' })
  await says('sos', /值班员已结束您的求救.*结果：已救出/s)
})

it('does not call an SOS closed while its matter goes on', async () => {
  await call()
  site.matter = matterOf({ state: 'taken', taken_by: 'wang' })
  changeAlert({ state: 'cleared', cleared_by: 'wang' })
  await says('sos-state', '王敏 已接手')
})

it("shows the dispatcher's words, and sends the caller's to that desk", async () => {
  await call()
  const { messages } = useFeed()
  messages.set('1', message({ id: '1', from: 10002, from_position: 10910, to: [ME], text: '船十分钟到' }))
  messages.set('2', message({ id: '2', from: 10003, to: [ME], text: '吃饭了吗' }))
  await says('sos-told', '船十分钟到')
  useLink().up = false
  Object.assign(at('sos-text'), { value: '两人在屋顶' }).dispatchEvent(new InputEvent('input'))
  at('sos-text').closest('form')!.dispatchEvent(new SubmitEvent('submit'))
  await says('sos-own', '还没发出：两人在屋顶')
  expect(useOutbox().waiting.map((i) => i.task)).toMatchObject([{ to: [10910], text: '两人在屋顶' }])
})

it('sends "I am safe" in its turn when it was tapped before the SOS had gone out', async () => {
  await write({ kind: 'alert' })
  await write({ ...text('求救时的语音'), files: 1, sos: true } as Task)
  await write(text('在屋顶'))
  await write({ kind: 'status', activity: 'needs_support' })
  at('safe').click()
  await says('sos-safety', '还没发出')
  expect(at('undo')).toBeNull()
  await write(text('救命'))
  await connect()
  expect(site.posts.slice(0, 4).sort()).toEqual(['/alerts', '/me/status', '/messages 在屋顶', '/messages 求救时的语音'])
  expect(site.posts.slice(4)).toEqual(['/matters/m/safe', '/messages 救命'])
  await says('sos-safety', '值班室已收到')
  expect(at('sos-state').textContent).toContain('等待值班员接手') // only a dispatcher ends it
})

it('takes "I am safe" back at a further press, sent or not', async () => {
  await call()
  at('safe').click()
  await says('sos-safety', '值班室已收到')
  later()
  alert = { ...alert, presses: 2, pressed: Date.now() }
  await write({ kind: 'alert' })
  await connect()
  expect(useEmergency().safety).toBeUndefined()
  useLink().up = false
  await useEmergency().saySafe()
  await write({ kind: 'alert' })
  expect(useOutbox().items.map((i) => i.task.kind)).toEqual(['alert'])
})

it('writes "I am safe" to the duty room until an upgrade is confirmed', async () => {
  site.upgraded = false
  await call()
  at('safe').click()
  await vi.waitFor(() => expect(site.posts).toEqual(['/matters/m/safe', '/messages 我已安全']))
  useFeed().messages.set('1', message({ id: '1', from: ME, to: [10910], text: '我已安全' }))
  await says('sos-safety', '已发给值班室')
})

it('offers to undo a press for a minute, unless it is taken or repeated', async () => {
  await call()
  const offered = (seconds: number, more: Partial<Alert> = {}) => {
    useFeed().alerts.set('a', { ...alert, ...more })
    now.value = alert.raised + seconds * 1000
    return useEmergency().left > 0
  }
  expect([offered(60), offered(1, { presses: 2 }), offered(1, { state: 'acknowledged' }), offered(50)])
    .toEqual([false, false, false, true])
  await useEmergency().undo()
  await says('sos-state', '已撤销')
  expect(site.posts).toEqual(['/alerts/a/clear'])
})

it.each([['was never tried', 'login', []], ['has failed to go', 'ready', ['/alerts/ID/clear']]] as const)(
  'deletes an SOS that %s, however old it is', async (_, phase, posts) => {
    ;[site.reachable, useSession().phase] = [false, phase]
    await write({ kind: 'alert' })
    await vi.waitFor(() => expect(!!useOutbox().items[0].started).toBe(phase === 'ready'))
    await write({ ...text('求救时的语音'), files: 1, sos: true } as Task)
    now.value += 600e3
    await nextTick()
    expect(at('undo').textContent).toContain('删除')
    await useEmergency().undo()
    site.reachable = true
    await connect()
    expect([site.posts, useOutbox().items]).toEqual([posts, []])
  })

it('lets no undo keep a new SOS back while the WebSocket is down', async () => {
  useSession().phase = 'ready'
  await write({ kind: 'recall', alert: 'old', unsure: true })
  await write({ kind: 'alert' })
  await vi.waitFor(() => expect(site.posts).toEqual(['/alerts/old/clear', '/alerts']))
})

it('says who has taken a need for support, and "dealt with" only when its matter has ended', async () => {
  const parts = [{ kind: 'support', object: 'unit', id: 's', since: 1, n: 1 }] as NamedMatter['parts']
  useLink().up = true
  useFeed().statuses.set(ME, { unit: ME, activity: 'needs_support', at: Date.now(), handled_by: 'wang' })
  changeMatter({ kind: 'support', parts, state: 'taken', taken_by: 'wang' })
  await says('support-state', /^王敏 已接手$/)
  changeMatter({ kind: 'support', parts, state: 'ended', ended: Date.now(), results: [{ by: 'wang', at: 1, text: '二队已到' }] })
  await says('support-state', /^已处置：二队已到$/)
})
