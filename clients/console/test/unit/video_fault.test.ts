import { readFileSync } from 'node:fs'
import { afterEach, expect, it, vi } from 'vitest'
import { condition, type Seen } from '../../src/video/condition'
import { explainFault, markOf } from '../../src/video/fault'
import type { VideoSource } from '../../src/wire/types'

const source = (more: Partial<VideoSource>): VideoSource => ({ id: 'd', name: '无人机', kind: 'drone', online: true, ...more })
const seen = (more: Partial<Seen>): Seen => ({ link: true, media: true, last: 0, before: 0, asked: 1, ...more })
afterEach(() => { vi.unstubAllGlobals() })

it('gives each of the server’s flaws its own reason, the same in the list and on the tile', () => {
  const table = /flawNames = [^}]+/.exec(readFileSync('../../fusion/video/flaw.go', 'utf8'))![0]
  const faults = [...table.matchAll(/"(\w+)"/g)].map((m) => m[1])
  expect(new Set(faults.map((fault) => markOf(source({ fault, online: false })))).size).toBe(9)
  for (const fault of faults) {
    for (const ended of [undefined, 'source_offline']) expect(condition(seen({ fault, ended }), 9).why).toBe(fault)
    expect(explainFault(fault)).toMatch(new RegExp(`^${markOf(source({ fault }))} · .*请`))
  }
  expect(condition(seen({ fault: 'no_idr' }), 9).state).toBe('none')
  expect(condition(seen({ fault: 'no_idr', link: false }), 9).why).toBe('link_lost')
})

it('marks a codec that this browser lacks', () => {
  vi.stubGlobal('RTCRtpReceiver', { getCapabilities: () => ({ codecs: [{ mimeType: 'video/H264' }] }) })
  expect(['h264', 'h265', undefined].map((codec) => markOf(source({ codec })))).toEqual(['', '本机不能播放', ''])
})

it('shows a picture with B-frames in one steady state', () => {
  const stateAfter = (ms: number) => condition(seen({ fault: 'b_frames', before: 960, last: 1000 }), 1000 + ms).state
  expect([40, 4000, 20000].map(stateAfter)).toEqual(['still', 'still', 'stopped'])
})
