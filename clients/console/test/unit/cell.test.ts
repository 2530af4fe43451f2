import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { i18n } from '../../src/i18n'
import { remedies } from '../../src/video/condition'
import { captions } from '../../src/video/snapshot'
import { rung } from '../../src/video/stats'
import { useVideo } from '../../src/video/store'
import WallCell from '../../src/video/WallCell.vue'
import { useWalls } from '../../src/video/walls'
import { useSession } from '../../src/session/store'
import type { Me, VideoSource } from '../../src/wire/types'
import { at, show } from './page'

beforeEach(() => {
  setActivePinia(createPinia())
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{}', { headers: { 'Content-Type': 'application/json' } })))
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['steer', 'replay_all'] } as unknown as Me
  const source = (id: string, name: string): [string, VideoSource] => [id, { id, name, kind: 'fixed', online: true, powers: ['steers'] }]
  useVideo().sources = new Map([source('a', '坝顶'), source('b', '人民桥')])
})
afterEach(() => { vi.unstubAllGlobals() })
const title = () => document.querySelector('#dialogs [role=dialog]')?.getAttribute('aria-label')

it('dialogs keep the clicked picture when the patrol changes the cell', async () => {
  const walls = useWalls()
  const hide = show(WallCell, { at: 0, figures: false, hint: false })
  for (const action of ['push', 'fetch', 'clips']) {
    walls.wall.cells[0] = { source: 'a', pinned: false }
    await nextTick()
    at(action).click()
    await nextTick()
    walls.wall.cells[0] = { source: 'b', pinned: false }
    await nextTick()
    expect(title(), action).toContain('坝顶')
    document.querySelector<HTMLElement>('#dialogs header button')!.click()
    await nextTick()
    expect(title()).toBeUndefined()
  }
  hide()
})

it('ends the steering when another camera takes the cell', async () => {
  const walls = useWalls()
  walls.wall.cells[0] = { source: 'a', pinned: true }
  const hide = show(WallCell, { at: 0, figures: false, hint: false })
  await nextTick()
  at('steer').click()
  await nextTick()
  expect(at('steer-pad')).not.toBeNull()
  walls.add('b', 0)
  await nextTick()
  expect([at('steer-pad'), at('steer').getAttribute('aria-pressed')]).toEqual([null, 'false'])
  hide()
})

it('offers a clip by message if the link between sites is too slow', () => {
  const condition = (state: 'live' | 'still' | 'stopped' | 'none', why: string) => ({ state, why, since: 1, every: 0 })
  expect([
    remedies(condition('still', 'way_too_thin')), remedies(condition('live', 'way_too_thin')),
    remedies(condition('none', 'offline')),
  ]).toEqual([['still'], [], []])
  expect([
    remedies(condition('none', 'way_too_thin'), 3), remedies(condition('stopped', 'way_lost'), 3), remedies(condition('live', ''), 3),
  ]).toEqual([['fetch-still', 'fetch-cut'], ['fetch-still', 'fetch-cut'], []])
})

it('never labels a recording with the current time', () => {
  const filmed = Date.UTC(2026, 0, 1, 4, 5, 9)
  expect(captions('坝顶', filmed, '录像回放')).toEqual({ under: '坝顶  录像回放  2026-01-01 12:05:09', file: '坝顶_录像回放_2026-01-01 12:05:09', at: '录像回放 01-01 12:05:09' })
  expect(captions('坝顶', undefined, '录像回放')).toEqual({ under: '坝顶  录像回放', file: '坝顶_录像回放', at: '录像回放' })
  expect(captions('坝顶', filmed, false).under).toBe('坝顶  2026-01-01 12:05:09')
})

it('names the quality step', () => {
  const slot = { slot: 0, source: 'a' }
  expect([
    rung({ ...slot, step: 'moving', layer: 0 }), rung({ ...slot, step: 'moving', layer: 0, why: 'way_too_thin' }),
    rung({ ...slot, step: 'stills', every_ms: 5000 }), rung({ ...slot, step: 'nothing' }),
  ]).toEqual(['full', 'smaller', 'stills', 'nothing'])
  expect(i18n.global.t('video.ladder.stills', { n: 5 })).toBe('每 5 秒一张图片')
})
