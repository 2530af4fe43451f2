import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { effectScope } from 'vue'
import { outagesOf } from '../../src/review/outages'
import { usePlayer } from '../../src/review/player/player'
import type { Index } from '../../src/review/viewer/folder'
import { folderSource } from '../../src/review/viewer/folder'
import { duration } from '../../src/review/words'
import type { TimelineItem, TimelineSpell } from '../../src/wire/types'

const START = 1.8e12
const HOUR = 3600e3
const span = { from: START, to: START + 10 * HOUR }
const item = (kind: TimelineItem['kind'], after: number, more: Partial<TimelineItem> = {}): TimelineItem =>
  ({ key: `${kind} ${after}`, site: 1, kind, at: START + after, known: START + after, ...more })
const burst = (after: number, more: Partial<TimelineItem> = {}) => item('speech', after, {
  until: START + after + 4000, files: [{ name: '', type: 'audio/ogg', size: 1, ref: 'files/1.ogg' }], ...more,
})
const position = (after: number, lat: number, more: Partial<TimelineItem> = {}) =>
  item('position', after, { unit: 7, place: { lat, lon: 119 }, ...more })

/** Plays for 4 s, but only after `delay`. */
class Sound {
  static delay = 0
  static played = 0
  src = ''; playbackRate = 1; currentTime = 0
  onended?: (() => void) | null
  private timer?: ReturnType<typeof setInterval>
  play() {
    Sound.played++
    let waited = 0
    this.timer = setInterval(() => {
      if ((waited += 10) > Sound.delay) this.currentTime += 0.01 * this.playbackRate
      if (this.currentTime >= 4) this.onended?.()
    }, 10)
    return Promise.resolve()
  }
  pause() { clearInterval(this.timer) }
  removeAttribute() { this.src = '' }
}

let scope = effectScope()
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  vi.stubGlobal('Audio', Sound)
  Object.assign(Sound, { delay: 0, played: 0 })
  scope = effectScope()
})
afterEach(() => { scope.stop(); vi.useRealTimers(); vi.unstubAllGlobals() })

async function open(items: TimelineItem[], fails = false) {
  const lists: Record<string, TimelineItem[]> = {
    'data/0-items': items.filter((x) => x.kind !== 'position'),
    'data/0-positions': items.filter((x) => x.kind === 'position'), 'data/0-scene': [],
  }
  const index = { overview: span, chunks: [{ ...span, items: 1, positions: 1 }] } as Index
  const load = <T>(name: string) => (fails ? Promise.reject(new Error(name)) : Promise.resolve(lists[name] as T))
  const player = scope.run(() => usePlayer(folderSource(index, load), () => span, ''))!
  await pass(100)
  return player
}
async function pass(ms: number): Promise<void> { await vi.advanceTimersByTimeAsync(ms) }

it('skips hours of silence, and plays each burst once', async () => {
  const player = await open([burst(HOUR), item('message', 5 * HOUR), burst(9 * HOUR)])
  player.play()
  await pass(25_000)
  expect([Sound.played, player.at.value, player.playing.value]).toEqual([2, span.to, false])
})

it('lets the map wait for a recording that starts late', async () => {
  Sound.delay = 3000
  const player = await open([position(0, 28), burst(1000), position(2000, 29)])
  const lat = () => player.scene.positions(false)[0].place!.lat
  player.play()
  await pass(4800)
  expect(lat()).toBe(28)
  await pass(400)
  expect(lat()).toBe(29)
})

it('names a recording that never starts, and goes on', async () => {
  Sound.delay = Infinity
  const player = await open([burst(0)])
  player.play()
  await pass(15_000)
  expect([player.voices.failed.size, player.at.value]).toEqual([1, span.to])
})

it('slows down for speech only while it is heard', async () => {
  const player = await open([burst(1000)])
  Object.assign(player.options, { speed: 60, skip: false })
  player.play()
  await pass(1000)
  expect(player.at.value - START).toBeLessThan(3100)
  player.options.sound = false
  await pass(1000)
  expect(player.at.value - START).toBeGreaterThan(60_000)
})

it('shows and plays only what the site knew, if asked', async () => {
  const late = { known: START + HOUR }
  const player = await open([position(0, 28), burst(500, late), position(1000, 29, late)])
  Object.assign(player.options, { knew: true, skip: false })
  const lats = () => [false, true].map((knew) => player.scene.positions(knew)[0].place!.lat)
  player.play()
  await pass(3000)
  expect([lats(), Sound.played]).toEqual([[29, 28], 0])
  player.seek(START + 2 * HOUR)
  await pass(100)
  expect(lats()).toEqual([29, 29])
  player.seek(START + 200)
  await pass(100)
  expect(lats()).toEqual([28, 28])
})

it('stops where it can not read on', async () => {
  const player = await open([item('message', HOUR)], true)
  player.play()
  await pass(5000)
  expect(player.at.value).toBe(START)
  expect(player.failure.value).toBeTruthy()
})

it('adds up the outages of each link', () => {
  const spell = (what: TimelineSpell['what'], from: number, until: number): TimelineSpell =>
    ({ site: 3, name: '古市镇', to: '松阳县', what, from, until })
  const [link] = outagesOf([spell('cut_off', 0, 90e3), spell('fallback', 90e3, 2 * HOUR + 300e3)])
  expect([duration(link.total), duration(link.cutOff), duration(1234)]).toEqual(['2 小时 5 分', '1 分 30 秒', '1.2 秒'])
})
