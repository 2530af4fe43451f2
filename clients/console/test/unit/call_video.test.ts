import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { effectScope } from 'vue'
import { actionsOf, timedFrom } from '../../src/calls/actions'
import CallCard from '../../src/calls/CallCard.vue'
import { resultOf } from '../../src/calls/direction'
import TransferDialog from '../../src/calls/TransferDialog.vue'
import { useCallRecordings } from '../../src/calls/recordings'
import { useCalls } from '../../src/calls/store'
import { videoNotes } from '../../src/calls/video'
import VideoCalls from '../../src/conference/VideoCalls.vue'
import { useFloor } from '../../src/floor/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { question } from '../../src/ui/ask'
import { useVideo } from '../../src/video/store'
import type { CallInfo, CallRecord, CallVideo, Conference, Me, VideoSource } from '../../src/wire/types'
import { at, show } from './page'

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

it('warns on the card of a far end that is gone, or that may not decode the source', () => {
  const video: CallVideo = { state: 'on', shown: 'd', sending: 'moving' }
  expect(warnings({ ...call(video), away: 'silent' })).toEqual(['无人机 没有发出：对方没有回应'])
  expect(warnings(call({ ...video, exceeds: true }))).toEqual([expect.stringContaining('规格高于')])
  expect(resultOf({ result: 'failed', answered: 5 } as CallRecord)).toBe('中途断开')
})

it('keeps the timer running during a hold', () => {
  expect((['held', 'queued'] as const).map((state) => timedFrom({ ...call(undefined, state), answered: 5, since: 9 }))).toEqual([5, 9])
})

it('adds a call to a running conference', () => {
  useRecord().conferences.set('c', { id: 'c', group: 19001, name: '会商', locked: { on: false } } as Conference)
  const act = vi.spyOn(useCalls(), 'act').mockResolvedValue(undefined)
  const hide = show(TransferDialog, { call: call(), verb: 'admit' })
  at('call-into-c').click()
  expect(act).toHaveBeenCalledWith('x', 'admit', { group: 19001 })
  hide()
})

it('says in the conference that a video call gets no picture, and offers the choice', () => {
  useCalls().live.set('x', { ...call({ state: 'on' }, 'in_group'), group: 19001 })
  const hide = show(VideoCalls, { group: 19001 })
  expect(at('conference-video-x').textContent).toContain('没有向对方发送画面')
  expect(at('call-x-video').textContent).toContain('选择发给对方的画面')
  hide()
})

afterEach(() => vi.unstubAllGlobals())
const serve = (body: object) => vi.stubGlobal('fetch', () => Promise.resolve(Response.json(body)))

it('says whether a call that leaves its group ends', () => {
  for (const [returns, words] of [[true, '不挂断'], [false, '将被挂断']] as const) {
    void actionsOf({ ...call(undefined, 'in_group'), returns }).others.find((a) => a.testid === 'call-x-dismiss')!.run()
    expect(question.value!.text).toContain(words)
    question.value!.answer(false)
  }
})

it('says that a telephone in a group must press *', () => {
  const hide = show(CallCard, { call: { ...call(undefined, 'in_group'), keying: 'star' } })
  expect(at('call-keying').textContent).toContain('按 * 键')
  hide()
})

it('listens to the group that a call is put into', async () => {
  serve(call())
  const listen = vi.spyOn(useFloor(), 'listen').mockResolvedValue()
  await useCalls().act('x', 'admit', { group: 10002 })
  await useCalls().place({ digits: '8888', group: 10003 })
  expect(listen.mock.calls).toEqual([['10002', true], ['10003', true]])
})

it('names a source that has left', () => {
  videoNotes(call({ state: 'on', shown: 'd', sending: 'moving' }))
  useVideo().sources = new Map()
  expect(warnings(call({ state: 'on', shown: 'd', sending: 'removed' }))).toEqual(['无人机 没有发出：视频源已断开'])
})

it('finds the recorded picture of a call and of a conference', async () => {
  const talks = ['call:x', '19001']
  serve({ items: [{ source: 'a', talks }, { source: 'a', talks }, { source: 'b', talks: ['call:y'] }, { source: 'c' }] })
  const { of } = effectScope().run(() => useCallRecordings(() => ({ from: 1, to: 2 })))!
  await vi.waitFor(() => expect(talks.map((talk) => of(talk).map((r) => r.source))).toEqual([['a'], ['a']]))
})
