import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { useLink } from '../../src/session/link'
import { useVideo } from '../../src/video/store'
import { useVoice } from '../../src/voice/store'
import { grown } from '../../src/wire/again'
import type { Incoming } from '../../src/wire/socket'

const FakeSession = vi.hoisted(() => class {
  pc = {}
  receivers = []
  offer = () => Promise.resolve('v=0')
  answer = () => Promise.resolve()
  air = () => Promise.resolve()
  close = () => undefined
})
vi.mock('../../src/voice/session', () => ({ MediaSession: FakeSession }))
vi.mock('../../src/video/session', () => ({ PictureSession: FakeSession, whats: [] }))

it('waits longer each time, with a random part', () => {
  expect([-1, 0, 1, 2, 9].map((n) => grown(6000, n, 0))).toEqual([6000, 6000, 12000, 15000, 15000])
  expect(grown(6000, 0, 0.5)).toBe(9000)
})

describe.each(['offer', 'video_offer'])('a site that refuses every %s', (kind) => {
  const handlers: Record<string, ((m: Incoming) => void)[]> = {}
  let offerTimes: number[] = []
  const media = (connected: boolean) => { for (const f of handlers.media ?? []) f({ t: 'media', connected }) }
  beforeEach(() => {
    setActivePinia(createPinia())
    vi.useFakeTimers()
    vi.stubGlobal('RTCPeerConnection', class {})
    for (const t of Object.keys(handlers)) delete handlers[t]
    // Each test has its own array, because the stores of earlier tests also react to the network.
    const times: number[] = offerTimes = []
    const link = useLink()
    const on = link.on
    link.on = (t, f) => { on(t, f); (handlers[t] ??= []).push(f) }
    link.ask = (t) => { if (t === kind) times.push(Date.now()); return Promise.resolve({ t: 'answer', sdp: '' }) }
    link.up = true
    if (kind === 'offer') { useVoice(); for (const f of handlers.greeted) f({ t: 'greeted' }) } else useVideo().hold()
  })
  afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals(); vi.restoreAllMocks() })

  it('gets fewer and fewer requests', async () => {
    await vi.advanceTimersByTimeAsync(10 * 60e3)
    const waits = offerTimes.slice(1).map((at, i) => at - offerTimes[i])
    expect(waits[0]).toBeGreaterThanOrEqual(6000)
    expect(Math.min(...waits.slice(3))).toBeGreaterThanOrEqual(15000)
    expect(Math.max(...waits)).toBeLessThanOrEqual(30000)
    expect(new Set(waits).size).toBeGreaterThan(waits.length / 2)
  })
  it('gets a request as soon as the network is back', async () => {
    await vi.advanceTimersByTimeAsync(60e3)
    const before = offerTimes.length
    window.dispatchEvent(new Event('online'))
    await vi.advanceTimersByTimeAsync(0)
    expect(offerTimes.length).toBe(before + 1)
  })
  it.runIf(kind === 'offer')('is asked no more once there is speech, and soon when it is lost', async () => {
    await vi.advanceTimersByTimeAsync(0)
    media(true)
    const before = offerTimes.length
    await vi.advanceTimersByTimeAsync(60e3)
    window.dispatchEvent(new Event('online'))
    await vi.advanceTimersByTimeAsync(0)
    expect(offerTimes.length).toBe(before)
    media(false)
    await vi.advanceTimersByTimeAsync(1000)
    expect(offerTimes.length).toBe(before + 1)
  })
})
