import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { callerID, useCalls } from '../../src/calls/store'
import { useFloor } from '../../src/floor/store'
import { usePeople } from '../../src/people/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { clock } from '../../src/ui/time'
import type { Incoming } from '../../src/wire/socket'
import type { CallInfo, Me } from '../../src/wire/types'

afterEach(() => { vi.unstubAllGlobals() })

it("calls back a caller's number, not digits in the name", () => {
  expect(callerID('张3 <13800001234>')).toBe('13800001234')
  expect(callerID('+8613800001234')).toBe('+8613800001234')
  expect(callerID('匿名')).toBe('')
})

it('shows midnight as 00 in every browser', () => { expect(clock(Date.UTC(2026, 0, 1, 16, 5, 9))).toBe('00:05:09') })

it('prefers events to an older list of calls', async () => {
  setActivePinia(createPinia())
  const handlers: Record<string, (m: Incoming) => void> = {}
  useLink().on = (t, f) => { handlers[t] = f }
  let answer = (_: Response) => undefined as void
  vi.stubGlobal('fetch', () => new Promise<Response>((done) => { answer = done }))
  const calls = useCalls()
  const ringing = (id: string) => ({ id, state: 'ringing', from: 10002, since: 1 }) as CallInfo
  calls.live.set('gone', ringing('gone'))
  const loaded = calls.load()
  handlers.call({ t: 'call', ...ringing('x'), state: 'ended' })
  handlers.call({ t: 'call', ...ringing('y') })
  answer(new Response(JSON.stringify({ items: [ringing('x'), ringing('z')] })))
  await loaded
  expect([...calls.live.keys()].sort()).toEqual(['y', 'z'])
})

it('rings at every position for an emergency call without a free trunk', () => {
  setActivePinia(createPinia())
  const session = useSession()
  const li = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  session.me = li
  const calls = useCalls()
  const queued = { state: 'queued', from: 10801, digits: '119', since: 1 } as CallInfo
  calls.live.set('phone', { ...queued, id: 'phone' })
  calls.live.set('console', { ...queued, id: 'console', from: 10002, by: 'wang' })
  expect(calls.ringing).toEqual([]) // nobody has taken a position here
  session.me = { ...li, position: { number: 10901 } } as Me
  expect(calls.ringing.map((c) => c.id)).toEqual(['phone'])
})

it('offers a waiting call to everybody except its caller', () => {
  setActivePinia(createPinia())
  const session = useSession()
  const calls = useCalls()
  const call = { id: 'x', state: 'queued', from: 10001, by: 'li', by_unit: 10001, to: 10901, position: 10901, since: 1 } as CallInfo
  calls.live.set('x', call)
  session.me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  expect([calls.waiting.length, calls.active.length]).toEqual([0, 1])
  session.me = { user: { name: 'wang' }, unit: { number: 10002 }, rights: [], position: { number: 10901 } } as unknown as Me
  expect([calls.ringing.length, calls.active.length]).toEqual([1, 0])
})

it('keeps its microphone out of a call that its user has answered on their phone', async () => {
  setActivePinia(createPinia())
  const handlers: Record<string, (m: Incoming) => void> = {}
  useLink().on = (t, f) => { handlers[t] = f }
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{}')))
  vi.spyOn(usePeople(), 'waysOf').mockReturnValue(['console', 'mobile'])
  const calls = useCalls()
  const answered = { t: 'call', state: 'answered', from: 10002, by_unit: 10002, by: 'wang', to: 10001, since: 1 }
  handlers.call({ ...answered, id: 'there', talk: 'call:there' })
  expect(useFloor().openLine).toBe(false)
  await calls.act('here', 'answer')
  handlers.call({ ...answered, id: 'here', talk: 'call:here' })
  expect(useFloor().openLine).toBe(true)
})
