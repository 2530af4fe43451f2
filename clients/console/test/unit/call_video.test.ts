import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it } from 'vitest'
import { actionsOf } from '../../src/calls/actions'
import { videoNotes } from '../../src/calls/video'
import { useSession } from '../../src/session/store'
import { useVideo } from '../../src/video/store'
import type { CallInfo, CallVideo, Me, VideoSource } from '../../src/wire/types'

const call = (video?: CallVideo, state: CallInfo['state'] = 'answered'): CallInfo => ({ id: 'x', state, since: 1, by: 'li', video })
const warnings = (c: CallInfo) => videoNotes(c).filter((n) => n.warns).map((n) => n.text)
const offersVideo = (c: CallInfo) => actionsOf(c).others.some((a) => a.testid === 'call-x-video')

beforeEach(() => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['admit_call'] } as unknown as Me
  useVideo().sources = new Map([['d', { id: 'd', name: '无人机', kind: 'drone' } as VideoSource]])
})

it('tells the dispatcher why a call has sound alone', () => {
  expect(videoNotes(call())).toEqual([])
  for (const state of ['refused', 'insecure', 'no_room', 'lost'] as const) {
    expect(warnings(call({ state }))).toEqual([expect.stringContaining('只有语音')])
    expect(offersVideo(call({ state }))).toBe(false)
  }
})

it('says that a source is sent only while its pictures leave', () => {
  const sending = (how?: string) => call({ state: 'on', shown: 'd', sending: how })
  expect(videoNotes(sending('moving')).at(-1)).toEqual({ text: '正在发送 无人机', warns: false })
  for (const why of [undefined, 'held', 'source_offline', 'device_busy']) {
    expect(warnings(sending(why))).toEqual([expect.stringContaining('无人机 没有发出')])
  }
})

it('offers the video once the call is taken', () => {
  expect([offersVideo(call({ state: 'waiting' }, 'queued')), offersVideo(call({ state: 'waiting' }, 'in_group'))]).toEqual([false, true])
})
