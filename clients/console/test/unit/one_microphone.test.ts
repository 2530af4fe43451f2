import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { actionsOf } from '../../src/calls/actions'
import { useCallMatters } from '../../src/calls/call_matters'
import { useCalls } from '../../src/calls/store'
import { useConference } from '../../src/conference/store'
import { TAIL_MS, useFloor } from '../../src/floor/store'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import type { Incoming } from '../../src/wire/socket'
import type { CallInfo, Conference, Me } from '../../src/wire/types'

const meeting = { id: 'c', group: 19001, name: '会商', start: 1, sources: [] } as unknown as Conference
let handlers: Record<string, ((m: Incoming) => void)[]>
let serverCalls: CallInfo[]
/** The full-duplex conversations at the server, and whether the microphone is on there. */
let seats: Map<string, boolean>

const reply = () => ({ items: serverCalls, conference: meeting, attendees: [], minutes: [] })
const emit = (m: object & { t: string }) => { for (const f of handlers[m.t]) f(m) }
const call = (id: string, state = 'answered') => ({ id, state, by: 'li', talk: `call:${id}`, since: 1 }) as CallInfo
const receive = (id: string, state?: string) => emit({ t: 'call', ...call(id, state) })
const press = (id: string, verb: string) => actionsOf(useCalls().live.get(id)!).others.find((a) => a.testid === `call-${id}-${verb}`)!.run()
async function moveNode(remaining: CallInfo[]) {
  [serverCalls, seats] = [remaining, new Map<string, boolean>()]
  emit({ t: 'down' })
  await useCalls().load()
}
/** Checks who gets the speech at the server, and that the cards say the same. */
function expectHeardBy(...want: string[]) {
  const calls = useCalls()
  expect([...seats].filter(([, on]) => on).map(([talk]) => talk)).toEqual(want)
  expect(calls.list.filter((c) => calls.micText(c).includes('话筒已开')).map((c) => c.talk)).toEqual(want.filter((t) => t.startsWith('call:')))
}

beforeEach(() => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  ;[handlers, serverCalls, seats] = [{}, [], new Map<string, boolean>()]
  const link = useLink()
  link.on = (t, f) => { (handlers[t] ??= []).push(f) }
  link.tell = (t, fields) => {
    const { talk, on } = fields as { talk: string; on: boolean }
    if (t === 'leave') seats.delete(talk)
    if (t === 'mic' && seats.has(talk)) seats.set(talk, on)
    return true
  }
  link.ask = (t, fields) => {
    const { talk } = fields as { talk: string }
    if (t === 'join' && talk !== '11001') seats.set(talk, true)
    return Promise.resolve({ t: 'ok' })
  }
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(JSON.stringify(reply()))))
  useCalls()
  receive('city')
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('moves the microphone to a second call, and back only when the user says so', () => {
  receive('other', 'dialling')
  expectHeardBy('call:city')
  receive('other')
  expectHeardBy('call:other')
  expect(useCalls().micText(call('city'))).toContain('另一路')
  expect(useCallMatters().rows().filter((r) => r.pinned).map((r) => r.id)).toEqual(['other'])
  press('city', 'unmute')
  expectHeardBy('call:city')
  receive('other', 'held')
  expectHeardBy('call:city')
  receive('other')
  expectHeardBy('call:other')
  receive('other', 'ended')
  expectHeardBy()
})

it('shares the microphone between a call and a conference', async () => {
  useRecord().conferences.set('c', meeting)
  const conference = useConference()
  await conference.enter(meeting)
  expectHeardBy()
  conference.openMic(true)
  expectHeardBy('19001')
  press('city', 'unmute')
  expectHeardBy('call:city')
  expect(conference.mic).toBe(false)
})

it('keeps words for a group out of the call, even if the floor is refused', () => {
  const floor = useFloor()
  floor.select('11001', true)
  floor.held.press('pointer')
  expectHeardBy()
  floor.held.release('pointer')
  vi.advanceTimersByTime(TAIL_MS)
  expectHeardBy('call:city')
})

it('keeps the choice at the next node, and a muted call muted after a hold', async () => {
  receive('other')
  press('city', 'unmute')
  await moveNode([call('city'), call('other')])
  expectHeardBy('call:city')
  press('city', 'mute')
  await moveNode([call('city'), call('other')])
  receive('city', 'held')
  receive('city')
  expectHeardBy()
  receive('next')
  expectHeardBy('call:next')
})
