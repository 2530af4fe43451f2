import type { Attendee, Conference, Minute } from '../../src/wire/types.ts'
import { id } from './data.ts'
import type { Mock } from './server.ts'
import { sources } from './video.ts'

const sourceIDs = [sources[0].id, sources[5].id, sources[8].id]
const began = Date.now() - 23 * 60e3
const at = (min: number) => began + min * 60e3
/** One running conference and one past one. */
export const conferences: Conference[] = [
  {
    id: id(8001), group: 19001, name: '防汛会商', by: 'wangfang', opener: 10102, start: began, line: [10102, 10103], chair: 10101, locked: { on: false },
    quiet: { on: false }, sources: sourceIDs,
  },
  {
    id: id(8002), group: 19002, name: '早间调度会', by: 'wangfang', opener: 10102, start: began - 6 * 3600e3, end: began - 5.4 * 3600e3, line: [10102],
    locked: { on: false }, quiet: { on: false }, sources: [],
  },
]
const attendee = (unit: number, name: string, via: string, more: Partial<Attendee> = {}): Attendee => ({
  conference: id(8001), group: 19001, who: unit ? String(unit) : `~${name}`, unit, name, via, called: at(0), stays: [{ came: at(1) }], muted: { on: false },
  removed: { on: false }, hand: { on: false }, ...more,
})
export const attendees: Attendee[] = [
  attendee(10101, '李建国', 'console', { stays: [{ came: at(15) }], talked: 128 }),
  attendee(10102, '王芳', 'console', { talked: 312 }),
  attendee(10103, '张伟', 'console', { talked: 95 }),
  attendee(10104, '刘洋', 'console', { hand: { on: true, at: at(22) } }),
  attendee(10105, '陈静', 'phone', { muted: { on: true, at: at(9) } }),
  attendee(0, '13912345678', 'outside', { called: undefined, talked: 41 }),
  attendee(10106, '赵磊', 'phone', { stays: [{ came: at(2), left: at(14) }], talked: 66 }),
  attendee(10107, '孙强', '', { stays: [] }),
]
const minute = (min: number, kind: string, more: Partial<Minute> = {}): Minute =>
  ({ id: id(8100 + Math.round(min * 10)), conference: id(8001), group: 19001, at: at(min), by: 'wangfang', kind, ...more })
export const minutes: Minute[] = [
  minute(1, 'chair', { who: '10102', by: 'system' }),
  minute(9, 'mute', { on: true, who: '10105' }),
  minute(12, 'decide', { text: '16:00 前转移北堤以东三个村组群众，由抢险一队带队。' }),
  minute(19, 'decide', { text: '泵车全部调往东风路下穿通道。' }),
]

export const info = (key: string) => ({
  conference: conferences.find((c) => c.id === key), attendees: attendees.filter((a) => a.conference === key),
  minutes: minutes.filter((m) => m.conference === key),
})

/** Opens a conference or acts in it, as far as the screenshots need. */
export function act(mock: Mock, b: { act?: string; on?: boolean; who?: string; text?: string; name?: string }, key?: string): Conference {
  const c = conferences.find((x) => x.id === key) ?? conferences[0]
  const setting = { on: b.on === true, at: Date.now() }
  const a = attendees.find((x) => x.conference === c.id && x.who === (b.who ?? '10101'))
  if (b.act === 'quiet') c.quiet = setting
  if (b.act === 'lock') c.locked = setting
  if (a && b.act === 'hand') a.hand = setting
  if (a && b.act === 'mute') { a.muted = setting; a.hand = { on: false, at: setting.at } }
  if (a?.unit && b.act === 'mute') {
    mock.live.indicate(a.unit, { talk: String(c.group), ...(setting.on ? { kind: 'revoked', cause: 'muted' } : { kind: 'granted', cause: 'unmuted' }) })
  }
  if (b.act === 'decide') {
    const m = { ...minute(23, 'decide', { text: b.text }), id: id() }
    minutes.push(m)
    mock.commit('minute', m.id, m)
  }
  if (a) mock.commit('attendee', `${c.id}/${a.who}`, a)
  mock.commit('conference', c.id, c)
  return c
}

/** Opens another conference, to which the dispatcher is called. */
export function callAway(mock: Mock): void {
  const c: Conference = {
    id: id(), group: 19003, name: '转移安置会商', by: 'zhangwei', opener: 10103, start: Date.now(), line: [10103], chair: 10103, locked: { on: false },
    quiet: { on: false }, sources: [],
  }
  const a = { ...attendee(10101, '李建国', 'console'), conference: c.id, group: c.group, called: Date.now(), stays: [] }
  conferences.splice(2, 1, c)
  attendees.push(a)
  mock.commit('conference', c.id, c)
  mock.commit('attendee', `${c.id}/${a.who}`, a)
}
