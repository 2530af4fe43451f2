import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { reactive } from 'vue'
import { condition } from '../../src/video/condition'
import { linkTo, linksIn, withoutLinks } from '../../src/video/links'
import { DRAIN_MS, SLOTS, Slots } from '../../src/video/slots'
import { divisions, divisionsOf, readDivisions } from '../../src/video/places'
import type { Branch, Names } from '../../src/video/source'
import { find, tree, within } from '../../src/video/source'
import { count, measure } from '../../src/video/stats'
import { AGAIN_MS, Steering, WHEEL_MS, towards } from '../../src/video/steering'
import type { VideoSlot, VideoSource, VideoSteer } from '../../src/wire/types'
import { answer, sources } from '../mock/video'

const id = (n: number) => n.toString(16).padStart(32, '0')

describe('the state of a picture', () => {
  const seen = { link: true, media: true, last: 10000, before: 9960, asked: 5000, slot: { slot: 0, source: id(1), step: 'moving' as const, layer: 0 } }
  const stateAt = (now: number, more = {}) => {
    const c = condition({ ...seen, ...more }, now)
    return `${c.state} ${c.why}`.trim()
  }
  it('is live only while it moves', () => {
    expect(stateAt(10100)).toBe('live')
    expect(stateAt(12500)).toBe('stopped')
    expect(stateAt(10100, { before: 0 })).toBe('stopped') // a single picture may be an old key frame
    expect(stateAt(13000, { before: 8500 })).toBe('live') // a slow camera at its own pace
    expect(condition(seen, 60000).since).toBe(10000)
  })
  it('is "still" while stills arrive on time', () => {
    const slot = { ...seen.slot, step: 'stills' as const, every_ms: 5000, why: 'way_too_thin' }
    expect(stateAt(14000, { slot })).toBe('still way_too_thin')
    expect(stateAt(26000, { slot })).toBe('stopped way_too_thin')
  })
  it('gives the reason for a missing picture', () => {
    expect(stateAt(10100, { link: false })).toBe('stopped link_lost')
    expect(stateAt(10100, { ended: 'offline' })).toBe('stopped offline')
    expect(stateAt(10100, { media: false, last: 0 })).toBe('none media_down')
    expect(stateAt(10100, { last: 0, slot: undefined })).toBe('waiting not_yet')
    expect(stateAt(10100, { last: 0, slot: { ...seen.slot, step: 'nothing', why: 'way_too_thin' } })).toBe('none way_too_thin')
    expect(stateAt(10100, { last: 0, slot: { ...seen.slot, step: 'nothing', why: 'not_yet' } })).toBe('waiting not_yet')
  })
})

describe('slots', () => {
  /** The requests to the server, each as "type slot source layer". */
  const sent: string[] = []
  let refusal = ''
  const make = () => new Slots(async (t, f) => {
    sent.push([t, f.slot, f.source && parseInt(String(f.source), 16), f.layer].filter((v) => v !== undefined).join(' '))
    if (refusal) throw { reason: refusal }
  })
  const takeSent = async () => { await vi.advanceTimersByTimeAsync(0); return sent.splice(0) }
  beforeEach(() => { vi.useFakeTimers(); sent.length = 0; refusal = '' })
  afterEach(() => { vi.useRealTimers() })

  it('requests a source once, for its largest frame', async () => {
    const s = make()
    s.want(1, id(7), 0)
    s.want(2, id(7), 2)
    s.want(3, id(8), 1)
    s.want(3, id(8), 1)
    expect(await takeSent()).toEqual(['watch 0 7 0', 'watch 0 7 2', 'watch 1 8 1'])
    s.drop(2)
    s.drop(3)
    expect(await takeSent()).toEqual(['watch 0 7 0', 'unwatch 1'])
    expect([s.of(id(7)), s.of(id(8)), s.idle]).toEqual([0, -1, false])
  })
  it('reuses a slot only after its last source is gone', async () => {
    const s = make()
    for (let i = 0; i < SLOTS; i++) s.want(i, id(100 + i), 0)
    await takeSent()
    s.want(3, id(200), 0)
    expect(await takeSent()).toEqual(['unwatch 3'])
    expect(s.of(id(200))).toBe(-1)
    await vi.advanceTimersByTimeAsync(DRAIN_MS)
    expect(await takeSent()).toEqual(['watch 3 200 0'])
  })
  it('repeats all requests at another node, and for ended sources', async () => {
    const s = make()
    s.want(1, id(7), 0)
    s.want(2, id(8), 0)
    await takeSent()
    s.take({ slot: 0, source: id(7), step: 'moving' })
    s.take({ slot: 1, source: '', why: 'offline' })
    expect(s.seats.slice(0, 2).map((x) => x!.ended ?? x!.now?.step)).toEqual(['moving', 'offline'])
    s.revive((x) => x === id(8))
    expect(await takeSent()).toEqual(['watch 1 8 0'])
    s.take({ slot: 1, source: id(8), step: 'stills' })
    s.drop(2)
    await takeSent()
    s.renew()
    expect(await takeSent()).toEqual(['watch 0 7 0'])
    expect(s.seats[0]!.now).toBeUndefined()
    refusal = 'source_unknown'
    s.renew()
    expect(await takeSent()).toEqual(['watch 0 7 0'])
    expect(s.seats[0]!.ended).toBe('source_unknown')
    await vi.advanceTimersByTimeAsync(3500)
    expect(await takeSent()).toEqual(['watch 0 7 0', 'watch 0 7 0'])
  })
  it('requests offline sources rarely, however often the list or the link is renewed', async () => {
    const watchTimes: number[] = []
    const s: Slots = reactive(new Slots(async (t, f) => {
      if (t !== 'watch') return
      watchTimes.push(Date.now())
      for (const a of answer({ t, id: 1, ...f })!) {
        if (a.t === 'video_slot') s.take(a as unknown as VideoSlot)
        else throw (a.error as object)
      }
    })) as Slots
    s.want(1, sources.find((x) => !x.online)!.id, 0)
    await vi.advanceTimersByTimeAsync(60000)
    for (let i = 0; i < 5; i++) { s.renew(); s.revive(() => true); await vi.advanceTimersByTimeAsync(1) }
    expect(s.seats[0]!.ended).toBe('offline')
    watchTimes.length = 0
    await vi.advanceTimersByTimeAsync(180000)
    expect(watchTimes.length).toBeGreaterThan(8)
    expect(watchTimes.length).toBeLessThan(14)
  })
  it("doesn't request a finished recording again", async () => {
    const s = make()
    s.want(1, id(7), 0)
    s.take({ slot: 0, source: '', why: 'recording_over' })
    await takeSent()
    await vi.advanceTimersByTimeAsync(60000)
    s.renew()
    expect([await takeSent(), s.seats[0]!.ended]).toEqual([[], 'recording_over'])
  })
})

describe('the tree of sources', () => {
  const source = (n: number, name: string, more: Partial<VideoSource> = {}): VideoSource => ({ id: id(n), name, kind: 'fixed', online: true, ...more })
  const names: Names = {
    site: (n) => `站${n}`, codeOf: (n) => (n === 3 ? '510129105' : undefined), place: (c) => divisions.value.get(c) ?? (c === '510129105' ? '西岭镇' : undefined),
    unknown: (c) => `代码 ${c}`, kind: (k) => k, unplaced: '未注明', direct: '直接',
  }
  const all = [
    source(1, '坝顶 10', { place: '510181', folder: '水利/水库' }), source(2, '坝顶 9', { place: '510181', folder: '水利/水库', online: false }),
    source(3, '无人机', { kind: 'drone', site: 3 }), source(4, '桥', { place: '999999' }),
  ]
  const shape = (by: 'place' | 'kind' | 'gateway') => tree(all, by, names).map((b) => `${b.name} ${b.online}/${b.all} ${within(b).map((s) => s.name).join()}`)
  beforeAll(readDivisions)
  it('is arranged by the names of province, city and county', () => {
    const outline = (b: Branch): string => b.name + (b.branches.length ? `(${b.branches.map(outline).sort().join()})` : '')
    const far = [
      source(5, '江边', { place: '420100' }), source(6, '站前', { place: '429004' }), source(7, '城楼', { place: '110101' }), source(8, '屋顶', { site: 4 }),
      source(9, '车', {}),
    ]
    expect(tree([
      ...all, ...far,
    ], 'place', names).map(outline).sort()).toEqual(['代码 999999', '北京市东城区', '四川省成都市(大邑县西岭镇,都江堰市)', '未注明', '湖北省(仙桃市,武汉市)', '站4'].sort())
    expect(divisionsOf('510000')).toEqual(['510000'])
  })
  it('is arranged by place, kind or gateway', () => {
    expect(shape('place').sort()).toEqual(['代码 999999 1/1 桥', '四川省成都市 2/3 无人机,坝顶 9,坝顶 10'].sort())
    expect(shape('kind')).toEqual(['drone 1/1 无人机', 'fixed 2/3 坝顶 9,坝顶 10,桥'])
    expect(tree(all, 'gateway', names).find((b) => b.name === '水利')!.branches[0]).toMatchObject({ name: '水库', all: 2, online: 1 })
  })
  it("is searched for all words in a source's description", () => {
    expect(find(all, '坝 都江', (s) => names.place(s.place ?? '') ?? '').map((s) => s.name)).toEqual(['坝顶 10', '坝顶 9'])
    expect(find(all, '坝 桥', () => '')).toEqual([])
  })
})

describe('steering', () => {
  const sent: VideoSteer[] = []
  const errors: unknown[] = []
  let answer: () => Promise<unknown> = async () => undefined
  const make = () => new Steering((s) => { sent.push(s); return answer() }, (e) => errors.push(e))
  beforeEach(() => { vi.useFakeTimers(); sent.length = errors.length = 0; answer = async () => undefined })
  afterEach(() => { vi.useRealTimers() })

  it('moves towards the pointer, but not in the centre', () => {
    expect([
      towards(1, 0.5), towards(0.25, 0), towards(0.52, 0.49),
    ]).toEqual([{ pan: 1, tilt: 0, zoom: 0 }, { pan: -0.5, tilt: 1, zoom: 0 }, { pan: 0, tilt: 0, zoom: 0 }])
  })
  it('repeats a movement until the release', async () => {
    const s = make()
    s.press({ pan: 1, tilt: 0, zoom: 0 })
    await vi.advanceTimersByTimeAsync(2 * AGAIN_MS)
    s.release()
    await vi.advanceTimersByTimeAsync(5 * AGAIN_MS)
    expect(sent.map((t) => t.pan ?? 'stop')).toEqual([1, 1, 1, 'stop'])
    s.turn(true)
    await vi.advanceTimersByTimeAsync(WHEEL_MS)
    expect(sent.slice(4).map((t) => t.zoom ?? 'stop')).toEqual([0.6, 'stop'])
  })
  it('never lets a stop overtake a movement, and skips outdated commands', async () => {
    let done = (): void => undefined
    answer = () => new Promise((r) => { done = () => r(undefined) })
    const s = make()
    s.press({ pan: 1, tilt: 0, zoom: 0 })
    s.press({ pan: 0.5, tilt: 0, zoom: 0 })
    s.release()
    expect(sent.length).toBe(1)
    done()
    await vi.advanceTimersByTimeAsync(0)
    expect(sent).toEqual([{ pan: 1, tilt: 0, zoom: 0 }, {}])
  })
  it('stops after a refusal, and reports it once', async () => {
    answer = () => Promise.reject(new Error('steered_by_another'))
    const s = make()
    s.press({ pan: 1, tilt: 0, zoom: 0 })
    await vi.advanceTimersByTimeAsync(5 * AGAIN_MS)
    expect([sent.length, errors.length, s.moving]).toEqual([1, 1, false])
  })
})

it('a message names a source as plain text', () => {
  const text = `请看视频：坝顶 ${linkTo(id(5))}`
  expect([linksIn(text), withoutLinks(text), linksIn('video:12')]).toEqual([[id(5)], '请看视频：坝顶', []])
})

it('measures a stream between two reports', () => {
  const report = (s: number) => count([{
    type: 'inbound-rtp', kind: 'video', timestamp: s * 1000, bytesReceived: s * 125000, packetsReceived: s * 99, packetsLost: s, framesDecoded: s * 25,
    jitterBufferDelay: s * 2.5, jitterBufferEmittedCount: s * 25, frameWidth: 640, frameHeight: 360,
  }, { type: 'candidate-pair', nominated: true, currentRoundTripTime: 0.6 }])
  expect(measure(report(2), report(4))).toEqual({ delay: 400, loss: 1, rate: 1e6, fps: 25, width: 640, height: 360 })
  expect([measure(undefined, report(1)), measure(report(4), report(2)), count([])]).toEqual([undefined, undefined, undefined])
})
