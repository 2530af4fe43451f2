import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useChats } from '../../src/phone/chat/store'
import { useFeed } from '../../src/phone/feed'
import { note } from '../../src/phone/outbox/shelf'
import { useOutbox } from '../../src/phone/outbox/store'
import { useUnread } from '../../src/phone/unread'
import { useSession } from '../../src/session/store'
import type { Me, Message } from '../../src/wire/types'

afterEach(() => { vi.restoreAllMocks() })

it.each([
  { who: 'a dispatcher', rights: ['talk_anywhere'], read: ['plain'] },
  { who: 'anybody else', rights: [], read: ['plea', 'plain'] },
])('reports $read as read when $who opens the messages', ({ rights, read }) => {
  setActivePinia(createPinia())
  vi.spyOn(note, 'write').mockResolvedValue()
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights } as unknown as Me
  const write = vi.spyOn(useOutbox(), 'write').mockResolvedValue(undefined as never)
  const message = { from: 10002, to: [10001], precedence: 'routine', at: 1, hlc: 1 }
  useFeed().messages.set('plea', { ...message, id: 'plea', seq: 1, text: '救命', plea: {} } as Message)
  useFeed().messages.set('plain', { ...message, id: 'plain', seq: 2, text: '已到位' } as Message)
  const unread = useUnread()
  write.mockClear()
  unread.read(() => true)
  expect(write.mock.calls.map(([task]) => task)).toEqual(read.map((id) => ({ kind: 'receipt', message: id, state: 'read' })))
  expect(useUnread().list).toEqual([])
})

it('confirms the delivery of a plain text once, unopened, if it is personal or from another site', async () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  const write = vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')
  useUnread()
  for (const m of [
    { id: 'personal', to: [10001] }, { id: 'from afar', from: 20001 }, { id: 'chatter' },
    { id: 'urgent', from: 20001, precedence: 'immediate' },
  ]) {
    useFeed().messages.set(m.id, { from: 10002, to: [10022], precedence: 'routine', at: 1, hlc: 1, ...m } as Message)
    await nextTick()
  }
  expect(write.mock.calls.map(([task]) => task))
    .toEqual(['personal', 'from afar'].map((message) => ({ kind: 'receipt', message, state: 'delivered' })))
  expect(useUnread().list).toHaveLength(4)
})

it("announces a message to a group that the phone doesn't scan, or has left", () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  useFeed().messages.set('m', { id: 'm', from: 10002, to: [10022], precedence: 'immediate', at: 1, hlc: 1 } as Message)
  expect(useUnread().list).toMatchObject([{ id: 'm' }])
})

it('keeps an urgent message unread and in the list, however many follow it', () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')
  for (let hlc = 0; hlc < 100; hlc++) {
    const m = { id: `m${hlc}`, from: 10002, to: [10022], precedence: hlc ? 'routine' : 'immediate', at: 1, hlc }
    useFeed().messages.set(m.id, m as Message)
  }
  useUnread().read((m) => m.id !== 'm0')
  expect(useUnread().list).toMatchObject([{ id: 'm0' }])
  useUnread().read(() => true)
  expect(useChats().entries.get(10002)?.[0].id).toBe('m0')
})
