import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { sendAlert } from '../../src/alerts/send'
import { useAlerts } from '../../src/alerts/store'
import { end } from '../../src/matter/deeds'
import { useOpenMatters } from '../../src/matter/open'
import { useAccount } from '../../src/phone/account'
import EmergencyState from '../../src/phone/EmergencyState.vue'
import EnrolView from '../../src/phone/EnrolView.vue'
import { useFeed } from '../../src/phone/feed'
import type { Item, ItemState } from '../../src/phone/outbox/item'
import { memory } from '../../src/phone/outbox/shelf'
import { useOutbox } from '../../src/phone/outbox/store'
import { progressOf } from '../../src/phone/progress'
import { useReporting } from '../../src/phone/reporting'
import { repeatAfterRestore } from '../../src/phone/restored'
import { wipeAfterOwner } from '../../src/phone/wipe'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { useSettings } from '../../src/ui/settings'
import { toasts } from '../../src/ui/toast'
import { sendHeld } from '../../src/ui/undo'
import type { Alert, Me, Message, SiteInfo, Report } from '../../src/wire/types'
import { at, show } from './page'

const ID = '0123456789abcdef0123456789abcdef'
const refusal = (fault: string, reason: string, status: number) => new Response(JSON.stringify({ error: { fault, reason } }), { status })
const me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere'] } as unknown as Me
beforeEach(() => { setActivePinia(createPinia()); useSettings().locale = 'zh-CN'; useSession().me = me })
afterEach(() => { vi.unstubAllGlobals(); vi.useRealTimers() })

it('never shows a refused or a newer press as waiting or as taken', () => {
  const press = (state: ItemState): Item[] => [{ id: ID, at: 1, by: 'li', task: { kind: 'alert' }, state }]
  const taken = { state: 'acknowledged', acked_at: 7, raised: 1 } as Alert
  expect((['waiting', 'held', 'refused'] as const).map((s) => progressOf(press(s), taken)?.state))
    .toEqual(['waiting', 'sent', 'unreachable'])
  expect(progressOf([], { ...taken, state: 'raised' })?.state).toBe('sent')
  expect(progressOf([], taken)).toEqual({ state: 'confirmed', at: 7 })
})

it('sends an alert without its group and age to a node that refuses those', async () => {
  const requests: { body: object; key: string }[] = []
  vi.stubGlobal('fetch', (_: string, init: { body: string; headers: Record<string, string> }) => {
    requests.push({ body: JSON.parse(init.body) as object, key: init.headers['Idempotency-Key'] })
    return Promise.resolve(requests.length === 1 ? refusal('not_allowed', 'not_a_member', 403) : new Response('{"id":"a"}'))
  })
  expect(await sendAlert({ group: 10077, lat: 28, lon: 120 }, ID, Date.now() - 60e3)).toEqual({ id: 'a' })
  expect(Object.keys(requests[0].body)).toEqual(['lat', 'lon', 'group', 'age_ms'])
  expect(requests[1].body).toEqual({ lat: 28, lon: 120 })
  expect(requests[1].key).not.toBe(ID)
})

it('sends a phone\'s alert, and nothing else, while the WebSocket is down', async () => {
  const [outbox, sent] = [useOutbox(), [] as string[]]
  outbox.use(memory(), (i) => { sent.push(i.task.kind); return Promise.resolve('gone') })
  useSession().phase = 'ready'
  await outbox.write({ kind: 'fix', lat: 1, lon: 1, at: 0 })
  await outbox.write({ kind: 'alert' })
  await vi.waitFor(() => expect([sent, outbox.items.length]).toEqual([['alert'], 1]))
})

it('tells the user of a disabled account that nobody was alerted if the site refuses that too', async () => {
  vi.stubGlobal('fetch', () => Promise.resolve(refusal('not_allowed', 'user_disabled', 403)))
  const [account, outbox] = [useAccount(), useOutbox()]
  account.phone = { id: ID, secret: 's', user: 'li', unit: 10001, name: '李' }
  outbox.use(memory(), () => Promise.resolve('gone'))
  await outbox.write({ kind: 'alert' })
  vi.useFakeTimers() // it would try to log in again
  await account.enter()
  const hide = show(EmergencyState)
  await vi.waitFor(() => expect(at('sos-refused').textContent).toMatch(/没有人收到.*110.*119/s))
  hide()
})

it('calls for help from a revoked phone, by its key and by a text, until the site has it', async () => {
  const calls: { key: boolean; text?: string; secret: string }[] = []
  vi.stubGlobal('fetch', (url: string, init: { body: string }) => {
    if (!url.endsWith('/phones/alert')) return Promise.resolve(refusal('not_allowed', 'phone_revoked', 403))
    calls.push(JSON.parse(init.body) as typeof calls[0])
    return Promise.resolve(calls.length === 1 ? refusal('busy', 'busy', 503) : new Response('{"raised":true}'))
  })
  const [account, outbox] = [useAccount(), useOutbox()]
  account.phone = { id: ID, secret: 's', user: 'li', unit: 10001, name: '李' }
  outbox.use(memory(), () => Promise.resolve('gone'))
  wipeAfterOwner()
  await outbox.write({ kind: 'message', to: [], text: '老人被困', precedence: 'routine', files: 0, fit: false })
  await outbox.write({ kind: 'alert' })
  vi.useFakeTimers()
  await account.enter()
  const hide = show(EnrolView)
  await vi.advanceTimersByTimeAsync(5000)
  expect(calls.map((c) => [c.secret, c.key, c.text])).toEqual([['s', true, '老人被困'], ['s', true, '老人被困']])
  expect(at('sos-refused').textContent).toMatch(/送到服务器.*收不到回复.*110/s)
  expect([account.phone, outbox.items.length, at('emergency').tagName]).toEqual([undefined, 0, 'BUTTON'])
  hide()
})

it('names the last press that the desk has seen when it ends an alert', async () => {
  const bodies: unknown[] = []
  vi.stubGlobal('fetch', (_: string, init: { body: string }) => {
    bodies.push(JSON.parse(init.body))
    return Promise.resolve(refusal('conflict', 'alert_pressed_again', 409))
  })
  const a = { id: 'a', unit: 10002, state: 'raised', raised: 1, stage: 1 } as Alert
  useRecord().alerts.set('a', a)
  end(useOpenMatters().having('a')!, '求救', '误报')
  useRecord().alerts.set('a', { ...a, presses: 2 })
  await sendHeld()
  expect(bodies).toEqual([{ result: '误报', press: 'a', presses: 1 }])
  expect(toasts.map((t) => t.text).join()).toContain('又按了一次')
  toasts.splice(0)
})

it('sounds again at a desk that silenced an alert when its key is pressed again', async () => {
  vi.stubGlobal('fetch', () => Promise.resolve(refusal('cut_off', 'no_leader', 503)))
  const a = { id: 'a', unit: 10002, state: 'raised', raised: 1, stage: 1 } as Alert
  useRecord().alerts.set('a', a)
  await expect(useAlerts().ack(a)).rejects.toThrow('no_leader')
  expect(useAlerts().sounds).toBe(false)
  useRecord().alerts.set('a', { ...a, presses: 2 })
  expect(useAlerts().sounds).toBe(true)
})

it('keeps a desk\'s alert while its session has ended, and says whom to telephone', async () => {
  vi.useFakeTimers()
  // Get the store now: a late action of an earlier test's store may make that test's Pinia active again.
  const record = useRecord()
  const session = useSession()
  session.site = { duty_number: '67222222' } as SiteInfo
  session.phase = 'ready'
  let loggedIn = false
  vi.stubGlobal('fetch', () => Promise.resolve(loggedIn ? new Response('{"id":"a"}') : refusal('not_allowed', 'login', 401)))
  const raised = useAlerts().raise(undefined)
  await vi.waitFor(() => expect(toasts.map((t) => t.text).join()).toMatch(/没有人收到.*67222222/))
  ;[loggedIn, session.me] = [true, me]
  await vi.advanceTimersByTimeAsync(2000)
  await raised
  expect([record.alerts.has('a'), toasts.length]).toEqual([true, 0])
})

it('repeats the open calls for help that a restored site has lost', async () => {
  const [feed, outbox] = [useFeed(), useOutbox()]
  useAccount().phone = { id: ID, secret: 's', user: 'li', unit: 10001, name: '李' }
  outbox.use(memory(), () => Promise.resolve('gone'))
  repeatAfterRestore()
  for (const [id, unit, state] of [['a', 10001, 'acknowledged'], ['b', 10001, 'cleared'], ['c', 10002, 'raised']] as const) {
    feed.dropped.alerts.push({ id, unit, state, raised: 20 } as Alert)
  }
  for (const [text, plea] of [['lost', {}], ['read', { read_by: 'wang' }]] as const) {
    feed.dropped.messages.push({ id: text, from: 10001, to: [10100], text, plea, at: 20 } as Message)
  }
  feed.dropped.alerts.push({ id: 'd', unit: 10001, state: 'raised', raised: 20, exercise: '防汛' } as Alert)
  useReporting().sent = [{ id: 'report', at: Date.now(), form: {} }, { id: 'old', at: 20, form: {} }] as Report[]
  feed.incarnation = 1
  feed.incarnation = 2
  await vi.waitFor(() => expect(outbox.items.map((i) => i.id)).toEqual(['a', 'd', 'lost', 'report']))
  expect(outbox.items.map((i) => JSON.stringify(i.task).includes('请核实'))).toEqual([false, true, false, false])
})
