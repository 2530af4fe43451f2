import { expect, test, vi } from 'vitest'
import type { MediaSession } from '../../src/voice/session'
import { Spare } from '../../src/voice/spare'

function setUp() {
  const made: { closed: boolean; offer: () => Promise<string>; close: () => void }[] = []
  let now = 0
  const spare = new Spare(() => {
    const n = made.length + 1
    const s = { closed: false, offer: () => Promise.resolve(`offer ${n}`), close: () => { s.closed = true } }
    made.push(s)
    return s as unknown as MediaSession
  }, () => now)
  return { spare, made, later: (ms: number) => { now += ms } }
}

test('a prepared offer is used once', async () => {
  const { spare, made, later } = setUp()
  spare.prepare()
  later(1000)
  expect(await spare.take().offer).toBe('offer 1')
  expect(await spare.take().offer).toBe('offer 2')
  expect(made.some((s) => s.closed)).toBe(false)
})

test('an offer from before a long outage is replaced', async () => {
  const { spare, made, later } = setUp()
  spare.prepare()
  later(60_000)
  expect(await spare.take().offer).toBe('offer 2')
  expect(made.map((s) => s.closed)).toEqual([true, false])
})

test('an unused session is closed, and its failure is ignored', async () => {
  const failed = vi.fn()
  process.once('unhandledRejection', failed)
  let closed = false
  const spare = new Spare(() => ({ offer: () => Promise.reject(new Error('no network')), close: () => { closed = true } }) as unknown as MediaSession)
  spare.prepare()
  await new Promise((done) => setTimeout(done, 0))
  spare.drop()
  process.off('unhandledRejection', failed)
  expect(closed).toBe(true)
  expect(failed).not.toHaveBeenCalled()
})

test("a failure to create a session doesn't stop the reconnect", () => {
  const spare = new Spare(() => { throw new Error('WebRTC is switched off') })
  expect(() => spare.prepare()).not.toThrow()
  expect(() => spare.take()).toThrow('WebRTC is switched off')
})
