import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { followUnits } from '../../src/phone/names'
import { useLink } from '../../src/session/link'
import type { Unit } from '../../src/wire/types'

let sockets: FakeSocket[] = []
class FakeSocket {
  static OPEN = 1
  readyState = 1
  sent: { t: string; id?: number; units?: number[] }[] = []
  onopen?: () => void
  onmessage?: (e: { data: string }) => void
  constructor(public url: string) { sockets.push(this) }
  send(text: string) { this.sent.push(JSON.parse(text) as { t: string }) }
  close() { this.readyState = 3 }
  say(m: object) { this.onmessage?.({ data: JSON.stringify(m) }) }
}
const welcome = { t: 'welcome', site: { node: 'a' } }

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] })
  vi.stubGlobal('WebSocket', FakeSocket)
  vi.stubGlobal('fetch', () => new Promise(() => undefined))
  setActivePinia(createPinia())
  sockets = []
  useLink().ownOnly(() => false)
  useLink().start(() => -1)
  sockets[0].onopen?.()
})
afterEach(() => { useLink().stop(); vi.useRealTimers(); vi.unstubAllGlobals(); vi.restoreAllMocks() })

it('keeps its place and its offer while the node says to wait', async () => {
  const [ws] = sockets
  expect(ws.url).toMatch(/own=1$/)
  const answer = useLink().ask('offer')
  for (let i = 0; i < 10; i++) {
    ws.say({ t: 'wait', ms: 6000 })
    await vi.advanceTimersByTimeAsync(3000)
  }
  ws.say(welcome)
  ws.say({ t: 'answer', re: ws.sent[1].id })
  await expect(answer).resolves.toMatchObject({ t: 'answer' })
  expect(sockets).toHaveLength(1)
})

it('leaves a node that falls silent while it waits', async () => {
  sockets[0].say({ t: 'wait', ms: 6000 })
  await vi.advanceTimersByTimeAsync(6001)
  expect(sockets[0].readyState).toBe(3)
})

it('asks once for the names that it lacks', async () => {
  const [[ws], units] = [sockets, new Map<number, Unit>()]
  const need = followUnits(units, new Map(), () => undefined)
  ws.say(welcome)
  ws.say({ t: 'units', units: [{ number: 10001, name: '值班员' }] })
  for (const n of [10001, 10002, 10003, 10002]) need(n)
  await vi.advanceTimersByTimeAsync(10)
  ws.say({ t: 'units', re: ws.sent[1].id, units: [{ number: 10002, name: '网格员' }] })
  need(10003)
  await vi.advanceTimersByTimeAsync(10)
  expect(ws.sent.slice(1).map((m) => m.units)).toEqual([[10002, 10003]])
  expect([...units.values()].map((u) => u.name)).toEqual(['值班员', '网格员'])
})

it('puts its second attempt off in a crowd, until the user touches the phone', async () => {
  vi.spyOn(Math, 'random').mockReturnValue(0.9)
  sockets[0].say(welcome)
  sockets[0].say({ t: 'ping', next: 400, spread: 30000 })
  await vi.advanceTimersByTimeAsync(20000) // the heartbeat stops, and the first attempt gets no welcome
  expect(sockets).toHaveLength(2)
  window.dispatchEvent(new Event('pointerdown'))
  expect(sockets).toHaveLength(3)
})
