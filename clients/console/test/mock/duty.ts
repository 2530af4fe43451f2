import type { Contact, Entry, Handover, Incident, IncidentInfo, Presence, Registration } from '../../src/wire/types.ts'
import * as data from './data.ts'

const at = (min: number) => data.START + min * 60e3
const bridgeIncident = data.id(9001)
/** Two open incidents and one from this morning. */
export const incidents: Incident[] = [
  { id: bridgeIncident, title: '张村桥梁垮塌', place: '张村 2 组', level: 2, state: 'open', by: 'wangfang', position: 10901, opened: at(95), began: at(94) },
  { id: data.id(9002), title: '北堤 12 号桩管涌', place: '北堤', level: 3, state: 'open', by: 'wangfang', position: 10901, opened: at(31), began: at(30) },
  {
    id: data.id(9003), title: '东风路积水', place: '东风路下穿通道', level: 4, state: 'closed', result: '积水排完，恢复通行', by: 'admin', opened: at(2), began: at(1),
    closed: at(70), closed_by: 'admin',
  },
]
const entry = (min: number, text: string, more: Partial<Entry> = {}): Entry =>
  ({ id: data.id(), at: at(min), kind: 'note', by: 'wangfang', position: 10901, text, ...more })
const mistaken = entry(97, '张村来电：桥面垮塌，2 人被困', { incident: bridgeIncident })
const correction = entry(99, '张村来电：桥面垮塌，3 人被困', { incident: bridgeIncident, corrects: mistaken.id })
mistaken.corrected = correction.id
export const entries: Entry[] = [
  entry(31, '北堤 12 号桩管涌', {
    kind: 'incident', incident: incidents[1].id, change: { id: incidents[1].id, state: 'open', place: '北堤', level: 3 },
  }),
  entry(61, '东岸联合处置', { kind: 'patched', groups: [10004, 10005] }),
  entry(95, '张村桥梁垮塌', {
    kind: 'incident', incident: bridgeIncident, change: { id: bridgeIncident, state: 'open', place: '张村 2 组', level: 2 },
  }),
  mistaken, correction,
  entry(118, '大邑县', { kind: 'link_down', by: 'system' }),
]
const handover = (min: number, from: string, to: string, note = ''): Handover => ({ id: data.id(), position: 10901, from, to, at: at(min), note })
export const handovers = [handover(-480, 'admin', 'wangfang', '西门泵站备用泵已送修，预计明早取回'), handover(0, 'wangfang', 'wangfang', '东风路积水，公交已绕行')]

/** A position's log since a given time. */
export const log = (from: number) => ({
  position: data.positions[0], from, to: Date.now(), handovers, entries, messages: data.messages.slice(0, 5), receipts: data.receipts, alerts: [],
  calls: data.callLog, roll_calls: [],
})
export const info = (id: string): IncidentInfo => ({
  incident: incidents.find((x) => x.id === id)!, entries: entries.filter((e) => e.incident === id), messages: [data.messages[5]], calls: [data.callLog[1]],
  receipts: [], alerts: [], roll_calls: [], bursts: [], conferences: [],
  items: [
    { incident: id, kind: 'unit', key: '10103', at: at(96), by: 'wangfang' },
    { incident: id, kind: 'message', key: data.messages[5].id, at: at(96), by: 'wangfang' },
  ],
})

const duties = ['值班领导', '值班员', '副支队长', '中队长', '急救调度员', '队长', '队长']
export const contacts = (): Contact[] => duties.map((duty, i) => ({ unit: 10101 + i, mobiles: [`138001380${10 + i}`], duty, revision: 1 }))
/** When absent units were last heard. */
export const presence = (): Presence[] => data.units.map((u, i) => ({
  unit: u.number, online: i % 3 !== 2, via: u.kind === 'phone' ? 'phone' : 'console', since: data.START, heard: Date.now() - (i + 1) * 17 * 60e3,
}))
export const registrations = (): Registration[] => [
  { user: '10301', unit: 10301, at: [{ from: '10.0.3.21:5060', transport: 'udp', node: 'node-1', expires: Date.now() + 3000e3 }] },
  { user: '10302', unit: 10302, at: [], failed: { at: Date.now() - 240e3, from: '10.0.3.22:5060', node: 'node-1', why: 'wrong_password' } },
]
