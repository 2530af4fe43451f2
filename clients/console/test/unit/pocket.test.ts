// Tests the logic of the phone's page (src/phone).
import { describe, expect, it, vi } from 'vitest'
import { codeIn } from '../../src/phone/account'
import { Alarm, HOLD_MS, SAME_MS } from '../../src/phone/alarm'
import { buttonDown } from '../../src/phone/buttons'
import { limits } from '../../src/phone/limits'
import { subscription } from '../../src/phone/notices'
import { HIDDEN_MS, IDLE_MS, paceFor, packetFor } from '../../src/phone/pace'
import { sizes } from '../../src/phone/picture'
import { tells } from '../../src/phone/place'
import { Listened, missed, scan } from '../../src/phone/scan'
import { dots, team } from '../../src/phone/team'
import { lists, urgent } from '../../src/phone/urgent'
import { Width, budget, chunk } from '../../src/phone/width'
import { Heartbeat } from '../../src/wire/heartbeat'
import type { Burst, Message, Presence, RollCall, Stream } from '../../src/wire/types'

describe('the emergency key', () => {
  it('goes off after a second, once, and not at a touch', () => {
    const a = new Alarm()
    a.down(0)
    expect(a.fires(HOLD_MS - 1)).toBe(false)
    a.up()
    expect(a.fires(HOLD_MS + 1)).toBe(false)
    a.down(2000)
    expect([a.fires(2000 + HOLD_MS), a.fires(2100 + HOLD_MS)]).toEqual([true, false])
  })
  it('counts a later press as a further call for help', () => {
    const a = new Alarm()
    a.down(0); a.fires(HOLD_MS); a.up()
    a.down(SAME_MS)
    expect(a.fires(SAME_MS + HOLD_MS)).toBe(true)
  })
  it('raises no second alert when somebody presses on in fear', () => {
    const a = new Alarm()
    a.down(0); a.fires(HOLD_MS); a.up()
    a.down(HOLD_MS + 100)
    expect(a.fires(2 * HOLD_MS + 200)).toBe(false)
  })
})

describe('scanning', () => {
  const stream = (burst: string, talk: string, emergency = false): Stream => ({ burst, talk, talker: 1, name: '', emergency, precedence: 'routine' })
  it('lets one voice through: an emergency, else the chosen group, else the one that was there', () => {
    expect(scan([stream('a', '2'), null, stream('b', '1')], '1')?.burst).toBe('b')
    expect(scan([stream('a', '2', true), stream('b', '1')], '1', 'b')?.burst).toBe('a')
    expect(scan([stream('a', '2'), stream('b', '3')], '1', 'b')?.burst).toBe('b')
    expect(scan([null, null], '1')).toBeUndefined()
  })
  it('counts a burst as heard only if all of it was let through', () => {
    const listened = new Listened()
    const whole = (id: string) => listened.whole({ id, duration_ms: 10000 } as Burst)
    listened.begin(0); listened.end('all', 9900)
    listened.begin(20000); listened.end('interrupted', 23000)
    listened.begin(27000); listened.end('interrupted', 30000)
    expect(['all', 'interrupted', 'never'].map(whole)).toEqual([true, false, false])
  })
  it('offers what was not heard, in its order, and neither old speech nor empty presses', () => {
    const burst = (id: string, start: number, more: Partial<Burst> = {}) => ({ id, start, duration_ms: 3000, talker: 5, groups: [1], ...more }) as Burst
    const all = [
      burst('new', 300), burst('old', 50), burst('heard', 200), burst('mine', 210, { talker: 9 }),
      burst('other', 220, { groups: [7] }), burst('click', 230, { duration_ms: 200 }), burst('first', 150),
    ]
    expect(missed(all, [1, 2], new Set(['heard']), 9, 100, 10000).map((x) => x.id)).toEqual(['first', 'new'])
  })
})

describe('a photo', () => {
  it('is made to go within a quarter of a minute, between what can be read and what is enough', () => {
    expect([20e3, 400e3, 50e6].map(budget)).toEqual([37500, 750000, 1500000])
    expect(budget(1000)).toBe(30000)
    expect(chunk(10e3)).toBe(10000)
  })
  it('gets smaller step by step, keeps its shape and never grows', () => {
    const steps = sizes(4000, 3000, 50e3)
    expect(steps[0]).toEqual({ width: 800, height: 600, quality: 0.75 })
    for (let i = 1; i < steps.length; i++) expect(steps[i].width * steps[i].quality).toBeLessThan(steps[i - 1].width * steps[i - 1].quality)
    expect(sizes(300, 200, 1e6)[0]).toMatchObject({ width: 300, height: 200 })
  })
  it('goes by what was measured before what the browser says', () => {
    const bandwidth = new Width(() => ({ effectiveType: '4g' }))
    expect(bandwidth.bps).toBe(2e6)
    bandwidth.took(10000, 8000)
    expect([bandwidth.bps, bandwidth.thin]).toEqual([10000, true])
    bandwidth.forget()
    expect(bandwidth.thin).toBe(false)
  })
  it('takes neither a short upload nor an old one for a thin link', () => {
    let now = 0
    const bandwidth = new Width(() => undefined, () => now)
    bandwidth.took(3000, 300)
    expect(bandwidth.thin).toBe(false)
    bandwidth.took(10000, 8000)
    expect(bandwidth.thin).toBe(true)
    now += 11 * 60000
    expect(bandwidth.thin).toBe(false)
  })
  it('asks for longer packets as the link gets thinner, or as its user says', () => {
    const link = (bps: number) => ({ bps, thin: bps < 200e3 })
    expect([2e6, 150e3, 50e3].map((bps) => packetFor('auto', link(bps)))).toEqual([0, 60, 120])
    expect([packetFor('thin', link(2e6)), packetFor('least', link(2e6))]).toEqual([60, 120])
  })
})

describe('what fills the screen', () => {
  const order = {
    id: 'o', order: '立即撤离', message: 'm', by: 'li', start: 1e12, group: 1,
    called: [{ unit: 5, state: 'waiting' }, { unit: 6, state: 'waiting' }, { unit: 7, state: 'answered' }],
  } as unknown as RollCall
  const known = {
    orders: [order], alerts: [], messages: [{ id: 'm', from: 9, to: [1], text: '立即撤离', at: 1e12, sign: true, precedence: 'flash' } as unknown as Message],
    receipts: new Map(), done: new Set<string>(), since: 0,
  }
  it('is an order until it is confirmed, and its message no second time', () => {
    expect(urgent(known, 5, 1e12).map((u) => u.id)).toEqual(['o'])
    expect(urgent(known, 7, 1e12)).toEqual([])
    expect(urgent({ ...known, done: new Set(['o']) }, 5, 1e12)).toEqual([])
    expect(urgent(known, 5, 1e12 + 25 * 3600e3)).toEqual([])
  })
  it('is for a newcomer only what its group was told just before, and what went to the person', () => {
    const flash = (id: string, minutes: number, to: number) => ({ id, at: 1e12 - minutes * 60000, to: [to], precedence: 'flash', from: 9 }) as Message
    const messages = [flash('old', 90, 1), flash('recent', 5, 1), flash('personal', 100, 5)]
    const known = { orders: [], alerts: [], messages, receipts: new Map(), done: new Set<string>(), since: 1e12 }
    expect(urgent(known, 5, 1e12).map((u) => u.id)).toEqual(['recent', 'personal'])
  })
  it('names whoever has not confirmed', () => expect(lists([order])).toMatchObject([{ missing: [5, 6], of: 3 }]))
})

describe('the team', () => {
  const people = [{ unit: 1 }, { unit: 2, online: true }, { unit: 3, online: true }, { unit: 4 }] as Presence[]
  const fixes = new Map([[2, { unit: 2, lat: 30.01, lon: 120, at: 1 }], [3, { unit: 3, lat: 30, lon: 120.001, at: 1 }]])
  const mates = team(people, fixes, 1, { lat: 30, lon: 120 }, String)
  it('has the near ones first, then those whose place is not known', () => expect(mates.map((m) => m.unit)).toEqual([3, 2, 4]))
  it('lies around the middle as it does on the ground, turned with the phone', () => {
    const north = dots(mates).dots.find((d) => d.mate.unit === 2)!
    expect(north.y).toBeCloseTo(-1)
    expect(dots(mates, 90).dots.find((d) => d.mate.unit === 2)!.x).toBeCloseTo(-1)
  })
  it('hears of a place when somebody moved by more than the phone errs', () => {
    const fix = (lat: number, seconds: number, accuracy = 10) => ({ lat, lon: 120, accuracy, at: seconds * 1000 })
    expect(tells(undefined, fix(30, 0))).toBe(true) // the first fix
    expect(tells(fix(30, 0), fix(30.001, 5))).toBe(false) // moved 111 m, but too soon
    expect(tells(fix(30, 0), fix(30.001, 25))).toBe(true)
    expect(tells(fix(30, 0), fix(30.001, 25, 150))).toBe(false) // moved less than the accuracy
    expect(tells(fix(30, 0), fix(30, 301))).toBe(true) // not moved, but five minutes have passed
  })
})

describe('a phone', () => {
  it('finds its invitation in what the camera or a chat brought', () => {
    expect([
      'https://a.example:8443/m#K7QM-2XVT', '#K7QM-2XVT', ' K7QM-2XVT ', 'https://a.example:8443/m', '',
    ].map(codeIn)).toEqual(['K7QM-2XVT', 'K7QM-2XVT', 'K7QM-2XVT', '', ''])
  })
  it('lets the server be silent for longer when nobody talks', () => {
    expect([
      paceFor({ talking: true, hidden: false, spokeAgo: 0 }), paceFor({ talking: false, hidden: false, spokeAgo: 1e5 }),
      paceFor({ talking: false, hidden: true, spokeAgo: 1e5 }),
    ]).toEqual([0, IDLE_MS, HIDDEN_MS])
  })
  it('is patient with a server that it asked to speak seldom, and soon no longer', () => {
    const beat = new Heartbeat(0)
    const deadAt = (from: number): number => { let t = from; while (!beat.dead(t)) t += 250; return t }
    beat.follow(5000, 0)
    beat.promise(400) // announced before the server got the request for a slower pace
    expect(deadAt(250)).toBeGreaterThan(10000)
    beat.hear(20000)
    beat.dead(20000)
    beat.follow(0, 20000)
    expect(deadAt(20250)).toBeLessThan(23000)
  })
  it('says what keeps its user from talking, the certificate first', () => {
    const capable = { secure: true, mic: 'ready', media: true, storage: true, iphone: false, installed: false, awake: true, place: '' } as const
    expect(limits(capable)).toEqual([])
    expect(limits({ ...capable, secure: false, mic: 'insecure' })).toEqual(['certificate'])
    expect(limits({ ...capable, mic: 'denied', awake: false })).toEqual(['mic_denied', 'no_awake'])
  })
  it('reads a talk button that sends numbers or characters', () => {
    const data = (...o: number[]) => new DataView(Uint8Array.from(o).buffer)
    expect([data(1), data(0x31), data(0), data(0x30), data(), undefined].map(buttonDown)).toEqual([true, true, false, false, false, false])
  })
})

describe('push messages', () => {
  // The site's key '-_8' is 0xfb 0xff in base64url.
  const manager = (key: number[]) => {
    const old = { endpoint: 'old', options: { applicationServerKey: new Uint8Array(key).buffer }, unsubscribe: vi.fn() }
    return { old, getSubscription: () => Promise.resolve(old), subscribe: vi.fn(() => Promise.resolve({ endpoint: 'new' })) }
  }
  it('keep their subscription while the site has the same key', async () => {
    expect((await subscription(manager([0xfb, 0xff]) as unknown as PushManager, '-_8')).endpoint).toBe('old')
  })
  it('get a new one when the site has another key', async () => {
    const m = manager([1, 2])
    expect((await subscription(m as unknown as PushManager, '-_8')).endpoint).toBe('new')
    expect(m.old.unsubscribe).toHaveBeenCalled()
    expect(m.subscribe).toHaveBeenCalledWith({ userVisibleOnly: true, applicationServerKey: new Uint8Array([0xfb, 0xff]) })
  })
})
