import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Nodes } from '../../src/wire/nodes'
import { Socket, patience } from '../../src/wire/socket'

let roundTripMs = 0
const attemptTimes: number[] = []

/**
 * A server behind a slow link: it opens after TCP, TLS and the upgrade, and welcomes a round trip after the
 * hello.
 */
class SlowWebSocket {
  static OPEN = 1
  readyState = 0
  onopen?: () => void
  onmessage?: (e: { data: string }) => void
  onclose?: () => void
  private timers = [setTimeout(() => { this.readyState = 1; this.onopen?.() }, 3 * roundTripMs)]
  constructor() { attemptTimes.push(performance.now()) }
  send() { this.timers.push(setTimeout(() => this.onmessage?.({ data: '{"t":"welcome"}' }), roundTripMs)) }
  close() { this.timers.forEach(clearTimeout) }
}

beforeEach(() => { vi.useFakeTimers(); vi.stubGlobal('WebSocket', SlowWebSocket); attemptTimes.length = 0 })
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

function connect(): { socket: Socket; up: ReturnType<typeof vi.fn> } {
  const nodes = new Nodes('https://a')
  nodes.learn([{ node: 'a', url: 'https://a' }, { node: 'b', url: 'https://b' }, { node: 'c', url: 'https://c' }])
  nodes.token = 'x'
  const up = vi.fn()
  const socket = new Socket({ hello: () => ({}), message: () => undefined, up, down: () => undefined }, nodes)
  socket.start()
  return { socket, up }
}

it('reaches a site by satellite, where a welcome takes longer than the first timeout', async () => {
  roundTripMs = 560
  const { socket, up } = connect()
  await vi.advanceTimersByTimeAsync(4499)
  expect(attemptTimes.map((t) => Math.round((t - attemptTimes[0]) / 100))).toEqual([0, 15, 30])
  await vi.advanceTimersByTimeAsync(4000)
  expect(up).toHaveBeenCalledTimes(1)
  socket.stop()
})

it('returns to its own address if the node announces an unreachable one', async () => {
  roundTripMs = 10
  const sockets: SlowWebSocket[] = []
  vi.stubGlobal('WebSocket', class extends SlowWebSocket {
    constructor(url: string) { super(); sockets.push(this); if (!url.startsWith('wss://a/')) this.close() }
  })
  const nodes = new Nodes('https://a')
  nodes.learn([{ node: 'a', url: 'https://10.0.0.5' }])
  nodes.token = 'x'
  const up = vi.fn()
  const socket = new Socket({ hello: () => ({}), message: () => undefined, up, down: () => undefined }, nodes)
  socket.start()
  await vi.advanceTimersByTimeAsync(4 * roundTripMs)
  expect(up).toHaveBeenCalledTimes(1)
  sockets[0].onclose!()
  await vi.advanceTimersByTimeAsync(1600)
  expect([sockets.length, up.mock.calls.length]).toEqual([3, 2])
  socket.stop()
})

it('waits longer only after all nodes were tried, up to a limit', () => {
  expect([0, 1, 2, 3, 5, 6, 99].map((n) => patience(n, 2))).toEqual([1500, 1500, 1500, 3000, 3000, 6000, 8000])
  expect([0, 1, 9].map((n) => patience(n, 0))).toEqual([4000, 8000, 8000])
})
