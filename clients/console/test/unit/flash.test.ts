import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import ThreadView from '../../src/messages/ThreadView.vue'
import { useMessages } from '../../src/messages/store'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import TopBar from '../../src/status/TopBar.vue'
import { useVoice } from '../../src/voice/store'
import type { Incoming } from '../../src/wire/socket'
import type { Group, Me, Message } from '../../src/wire/types'
import { at, show } from './page'

const tell: Record<string, (m: Incoming) => void> = {}
let tones = 0
beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('no way')))
  const link = useLink()
  const on = link.on
  link.on = (t, f) => { on(t, f); tell[t] = f }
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
const come = async (m: Message) => {
  tell.event({ t: 'event', seq: 1, at: 1, type: 'message', key: m.id, data: m })
  await useRecord().load() // only waits for the requests
  await vi.advanceTimersByTimeAsync(0)
}
const badge = () => at('nav-messages').querySelector('b')!

it('repeats the sound of a flash message until its thread is opened', async () => {
  await come(message('flash'))
  let hide = show(TopBar)
  expect([badge().textContent, badge().className, tones]).toEqual(['1', 'urgent', 1])
  await vi.advanceTimersByTimeAsync(5000)
  expect(tones).toBe(2)
  hide()
  hide = show(ThreadView, { number: 10100 })
  await vi.advanceTimersByTimeAsync(20000)
  expect(tones).toBe(2)
  hide()
  hide = show(TopBar)
  expect([badge().textContent, badge().className]).toEqual(['1', ''])
  hide()
})

it('stops the sound when somebody returns to the open thread', async () => {
  const seen = vi.spyOn(document, 'visibilityState', 'get').mockReturnValue('hidden')
  const hide = show(ThreadView, { number: 10100 })
  await come(message('flash'))
  await vi.advanceTimersByTimeAsync(5000)
  expect(tones).toBe(2)
  seen.mockRestore()
  document.dispatchEvent(new Event('visibilitychange'))
  await vi.advanceTimersByTimeAsync(20000)
  expect(tones).toBe(2)
  hide()
})

it.each([
  ['a stranger', 10001, { from: undefined, text: '【短信 13800003333 未鉴权】救命' }, true],
  ['a mobile of the address book', 20000001, { from: 20000001, text: '【短信 13800003333 未鉴权】救命' }, true],
  ['a Beidou handset', 10002, { text: '【北斗 4200001 未鉴权】救命' }, false],
  ['a colleague', 10002, { outside: undefined }, false],
])('says whether an answer misses %s', async (_, number, fields, warns) => {
  await come({ ...message('immediate'), to: [10001], outside: { number: '13800003333' }, ...fields } as Message)
  const hide = show(ThreadView, { number })
  expect(at('message-list').textContent).toMatch(/救命|溃堤/)
  expect(!!document.querySelector('[data-testid="no-reply"]')).toBe(warns)
  hide()
})

it('sounds once for other messages', async () => {
  await come(message('immediate'))
  const hide = show(TopBar)
  await vi.advanceTimersByTimeAsync(20000)
  expect([badge().textContent, badge().className, tones]).toEqual(['1', '', 1])
  hide()
})

it('sounds for a flash message that the node holds without a quorum', async () => {
  tell.held({ t: 'held', message: message('flash-override') })
  const hide = show(TopBar)
  await vi.advanceTimersByTimeAsync(5000)
  expect([badge().className, tones]).toEqual(['urgent', 2])
  await useMessages().read(10100)
  await vi.advanceTimersByTimeAsync(20000)
  expect(tones).toBe(2)
  hide()
})

it('keeps a message unread when its temporary group has ended', async () => {
  await come({ ...message('routine'), to: [19674] })
  await come({ ...message('routine'), id: 'b', to: [10003] })
  const messages = useMessages()
  expect([messages.unreadTotal, messages.unreadCount(19674), messages.threadName(19674)]).toEqual([1, 1, '已结束的临时组'])
})
