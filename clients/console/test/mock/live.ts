import type { WebSocket } from 'ws'
import type {
  Alert, CallInfo, InboxItem, Indication, Lost, Message, Patch, Precedence, Receipt, TalkState,
} from '../../src/wire/types.ts'
import { checkup } from './checkup.ts'
import { rosterReplies } from './roster.ts'
import * as conference from './conference.ts'
import * as data from './data.ts'
import { province } from './network.ts'
import * as duty from './duty.ts'
import * as reports from './reports.ts'
import * as imports from './imports.ts'
import * as plans from './plans.ts'
import type { Mock } from './server.ts'
import * as video from './video.ts'
import * as warnings from './warnings.ts'

export class Refusal extends Error {
  constructor(readonly fault: string, readonly reason: string, readonly status: number, readonly detail = '') { super(reason) }
}
interface Session { ws: WebSocket; user: string; joined: Set<string>; pressing: string[]; request: string; greeted: boolean }
/** A message from a page; `t` is its type. */
type In = Record<string, unknown> & { t: string; id?: number }

/** The WebSocket: a floor with one talker in each talk, heartbeats, and events that a test triggers. */
export class Live {
  sessions = new Set<Session>()
  talks = new Map<string, TalkState>()
  received: In[] = []
  /** Whether heartbeats are sent. */
  beats = true
  /** The announced interval of heartbeats, in ms. */
  promised: number | undefined
  private beat = setInterval(() => { if (this.beats) this.broadcast({ t: 'ping', next: this.promised }) }, 250)
  /** The answers to presses, by talk. Others are granted. */
  verdict = new Map<string, Partial<Indication>>()
  constructor(private mock: Mock) {}

  attach(ws: WebSocket, user: string): void {
    const s: Session = { ws, user, joined: new Set(), pressing: [], request: '', greeted: false }
    this.sessions.add(s)
    ws.on('message', (text) => this.take(s, JSON.parse(String(text)) as In))
    ws.on('close', () => this.sessions.delete(s))
  }
  close(): void { clearInterval(this.beat); for (const s of this.sessions) s.ws.terminate() }
  dropAll(): void { for (const s of this.sessions) s.ws.terminate() }
  send(s: Session, m: unknown): void { s.ws.send(JSON.stringify(m)) }
  broadcast(m: unknown): void { for (const s of this.sessions) this.send(s, m) }

  state(talk: string): TalkState {
    let st = this.talks.get(talk)
    if (!st) {
      const seats = data.units.slice(1, 6).map((u, i) => ({ unit: u.number, name: u.name, via: i === 3 ? 'phone' : 'console', talk: true }))
      this.talks.set(talk, st = { talk, seats, hearing: seats.length, deaf: [] })
    }
    return st
  }
  change(talk: string, part: Partial<TalkState>): void {
    Object.assign(this.state(talk), part)
    for (const s of this.sessions) if (s.joined.has(talk)) this.send(s, { t: 'talk', ...this.state(talk) })
  }

  /** Sends a message about a talk to a unit that has joined it. */
  indicate(unit: number, i: Partial<Indication> & { talk: string }): void {
    for (const s of this.sessions) {
      if (s.joined.has(i.talk) && this.mock.meOf(s.user).unit?.number === unit) this.send(s, { t: 'floor', precedence: 'routine', hearing: 1, ...i })
    }
  }

  /** Handles a message from a page. */
  private take(s: Session, m: In): void {
    this.received.push(m)
    if (m.t === 'hello') { this.greet(s, Number(m.after)); return }
    if (!s.greeted) { s.ws.close(1008, 'hello first'); return }
    const videoReplies = video.answer(m)
    if (videoReplies) { for (const a of videoReplies) this.send(s, a); return }
    const ok = () => this.send(s, { t: 'ok', re: m.id })
    const talk = String(m.talk)
    switch (m.t) {
      case 'pong': case 'pace': return
      case 'offer': this.send(s, { t: 'answer', re: m.id, sdp: answerSDP(String(m.sdp)) }); this.send(s, { t: 'media', connected: true }); return
      case 'join': s.joined.add(talk); this.send(s, { ...this.state(talk), t: 'joined', re: m.id }); return
      case 'leave': s.joined.delete(talk); return
      case 'mic': return
      case 'units': this.send(s, { t: 'units', re: m.id, units: data.units }); return
      case 'uplink': this.send(s, { t: 'uplink', re: m.id, packets: 0 }); return
      case 'press': ok(); this.press(s, m); return
      case 'release': this.release(s, m.talks as string[]); return
      case 'force_clear': ok(); this.change(talk, { talker: undefined, name: undefined, burst: undefined, since: undefined }); return
      case 'end_emergency': ok(); this.change(talk, { emergency: false }); return
      default: this.send(s, { t: 'error', re: m.id, error: { fault: 'bad_request', reason: 'unknown_type', detail: m.t } })
    }
  }

  private greet(s: Session, after: number): void {
    s.greeted = true
    const site = {
      number: 1, name: '江城市应急指挥中心', version: '0.1.0', node: this.mock.name, nodes: this.mock.nodes, incarnation: 7, trunks: ['市话中继'],
      ...(this.exercise ? { exercise: this.exercise } : {}),
    }
    this.send(s, { t: 'welcome', seq: this.mock.seq, site, me: this.mock.meOf(s.user), time: Date.now() })
    if (after >= 0) for (const ev of this.mock.events) if (ev.seq > after) this.send(s, { t: 'event', ...ev })
    this.send(s, { t: 'presence', presence: duty.presence() })
    this.send(s, { t: 'status', ...data.status() })
  }
  exercise = ''

  private press(s: Session, m: In): void {
    s.pressing = m.talks as string[]
    s.request = String(m.request)
    const me = this.mock.meOf(s.user)
    for (const talk of s.pressing) {
      const st = this.state(talk)
      const verdict: Partial<Indication> = this.verdict.get(talk)
        ?? (st.talker && st.talker !== me.unit?.number ? { kind: 'denied', cause: 'another_has_permission' } : { kind: 'granted' })
      this.send(s, { t: 'floor', talk, request: s.request, precedence: m.precedence as Precedence, hearing: st.hearing, limit: 60, ...verdict })
      if (verdict.kind === 'granted') this.change(talk, { talker: me.unit?.number, name: me.unit?.name, burst: s.request, since: Date.now() })
    }
  }
  private release(s: Session, talks: string[]): void {
    for (const talk of talks) {
      if (this.state(talk).burst !== s.request) continue
      this.change(talk, { talker: undefined, name: undefined, burst: undefined, since: undefined })
    }
  }
}

/** An answer that browsers accept. It is ICE-lite and unreachable, since the mock has no media. */
function answerSDP(offer: string): string {
  const parts = offer.split(/(?=^m=)/m).slice(1)
  const fingerprint = Array.from({ length: 32 }, (_, i) => (i * 7 + 16).toString(16).padStart(2, '0').toUpperCase().slice(-2)).join(':')
  const media = parts.map((m) => {
    const pt = /a=rtpmap:(\d+) opus/i.exec(m)![1]
    const dir = /^a=sendrecv/m.test(m) ? 'sendrecv' : 'sendonly'
    return [`m=audio 9 UDP/TLS/RTP/SAVPF ${pt}`, 'c=IN IP4 0.0.0.0', 'a=rtcp:9 IN IP4 0.0.0.0', 'a=ice-ufrag:mock', 'a=ice-pwd:mockmockmockmockmockmock',
    `a=fingerprint:sha-256 ${fingerprint}`, 'a=setup:passive',
      `a=mid:${/a=mid:(\S+)/.exec(m)![1]}`, `a=${dir}`, 'a=rtcp-mux', `a=rtpmap:${pt} opus/48000/2`].join('\r\n')
  })
  const mids = parts.map((m) => /a=mid:(\S+)/.exec(m)![1]).join(' ')
  return ['v=0', 'o=- 1 2 IN IP4 127.0.0.1', 's=-', 't=0 0', 'a=ice-lite', `a=group:BUNDLE ${mids}`, ...media].join('\r\n') + '\r\n'
}

/** An HTTP request; `key` is its Idempotency-Key. */
interface Call { user: string; method: string; path: string; query: URLSearchParams; body: () => Record<string, never>; key?: string; raw: Buffer }
const arrangements = new Map<string, string>()
/** The groups of positions. */
const deskGroups = new Map<string, number[]>()
const items = (list: unknown[]) => ({ items: list })
const notFound = (): never => { throw new Refusal('not_found', 'no_such_call', 404) }

/** The messages that a user or their position has yet to sign for. */
function inboxOf({ unit, position }: ReturnType<Mock['meOf']>): InboxItem[] {
  const isOwn = (n: number) => n === unit?.number || n === position?.number
  const isSigned = (m: Message) => data.receipts.some((r) => r.message === m.id && isOwn(r.recipient) && r.state === 'signed')
  return data.messages.filter((m) => m.sign && m.to.some(isOwn) && !isSigned(m)).map((m) =>
    ({ kind: 'message', id: m.id, text: m.text, level: m.precedence, at: m.at, confirm: true, waits: true, message: m }))
}

/** Answers the HTTP requests about objects. Their paths have the form /kind/key/verb/sub. */
export function answerTo(mock: Mock, c: Call): unknown {
  if (warnings.answers(c.path)) return warnings.answer(mock, c)
  const [, kind, key, verb, sub] = c.path.split('/').map(decodeURIComponent)
  const tables = {
    groups: [data.groups, 'number'], units: [data.units, 'number'], users: [data.users, 'name'], positions: [data.positions, 'number'],
    extensions: [[], 'unit'],
  } as unknown as Record<string, [Record<string, unknown>[], string]>
  const lists: Record<string, unknown[]> = {
    patches: data.patches, alerts: data.alerts, bursts: data.bursts, messages: data.messages, calls: data.calls, 'roll-calls': data.rollCalls,
    people: data.users.map((u) => ({ user: u.name, unit: u.unit })),
  }
  if (kind === 'ways' || kind === 'thin-line' || kind === 'untold-takings' || kind === 'radios') return items([])
  if (c.method === 'GET') {
    if (kind === 'me' && key === 'arrangements') return { text: arrangements.get(`${c.user} ${verb}`) ?? '' }
    if (kind === 'me' && key === 'inbox') return items(inboxOf(mock.meOf(c.user)))
    if (kind === 'me') return mock.meOf(c.user)
    if (kind === 'positions' && verb === 'groups') return { position: Number(key), groups: deskGroups.get(key) ?? [] }
    if (kind === 'status') return data.status()
    if (kind === 'events') return items(mock.events.filter((e) => e.seq > Number(c.query.get('after'))).slice(0, Number(c.query.get('limit') ?? 500)))
    if (kind === 'audit') return items(audit())
    if (kind === 'files') return Buffer.from(PIXEL, 'base64')
    if (kind === 'calls' && key === 'log') return items(data.callLog)
    if (kind === 'groups' && key === 'edits') return data.edits()
    if (kind === 'network') return key === 'names' ? items(province().sites) : province()
    if (kind === 'join-codes') return items([])
    if (kind === 'sharings') return items([{ group: 10001, name: '指挥一组', all: true, others: [5] }, { group: 10002, name: '抢险二组' }])
    if (kind === 'sites') return items(data.sites())
    if (kind === 'site-contacts') return items([{ site: 5, contacts: { duty_room: '0000-0005' } }])
    if (kind === 'video') return items(sub === 'presets' ? video.presets : sub === 'recordings' ? video.clips(Number(c.query.get('from'))) : video.sources)
    if (kind === 'imports') return imports.answer(key, verb)
    if (kind === 'checkups') return key ? checkup : items([checkup])
    if (kind in rosterReplies) return rosterReplies[kind]
    if (kind === 'conferences') return key ? conference.info(key) : items(conference.conferences)
    if (kind === 'mumble') return { enabled: false, items: [] }
    if (kind === 'tak') return { address: '192.0.2.10:8089', items: [], partners: [], feeds: [] }
    if (kind === 'gateways') return items(data.gateways())
    if (kind === 'queue' || (kind === 'orders' && verb === 'later')) return items([])
    if (kind === 'person-statuses') return items([])
    if (kind === 'track-policy') return { days: 90, points: 3e6, revision: 0 }
    if (kind === 'partners' || kind === 'disclosures') return { items: [], alone: true, wait_ms: 120e3 }
    if (kind === 'fixes') return items(data.fixes())
    if (kind === 'layers') return items([])
    if (kind === 'bursts' && c.query.get('carriages')) return { ...items(data.bursts), carriages: data.heard() }
    if (kind === 'messages' && verb === 'carriage') return items(data.carriage(key))
    if (kind === 'messages' && c.query.get('receipts') && !c.query.get('q')) return {
      ...items(data.messages.filter((m) => !c.query.get('to') || m.to.includes(Number(c.query.get('to'))))), receipts: data.receipts,
      carriages: data.messages.flatMap((m) => data.carriage(m.id)),
    }
    if (kind === 'messages' && verb === 'receipts') return items(data.receipts.filter((r) => r.message === key))
    if (kind === 'messages' && c.query.get('to')) return items(data.messages.filter((m) => m.to.includes(Number(c.query.get('to')))))
    if (kind === 'messages' && c.query.get('q')) return items(data.messages.filter((m) => m.text.includes(c.query.get('q')!)))
    if (kind === 'groups' && verb === 'members') return items(data.members.filter((m) => m.group === Number(key)))
    if (kind === 'positions' && verb === 'log') return duty.log(Number(c.query.get('from')))
    if (kind === 'positions' && verb === 'handovers') return items(duty.handovers)
    if (kind?.startsWith('report-') || kind === 'field-reports' || verb === 'reports') return reports.answer(kind, key)
    if (kind === 'incidents' && verb === 'items') return items(duty.info(key).items)
    if (kind === 'incidents') return key ? duty.info(key) : items(duty.incidents.filter((x) => !c.query.get('open') || x.state === 'open'))
    if (plans.read(kind, key, verb)) return plans.read(kind, key, verb)
    if (kind === 'contacts') return key ? duty.contacts().find((x) => x.unit === Number(key)) ?? { mobiles: [] } : items(duty.contacts())
    if (kind === 'presence') return items(duty.presence())
    if (kind === 'numbers') return { number: 10108 }
    if (kind === 'registrations') return items(duty.registrations())
    if (kind && tables[kind]) return items(tables[kind][0])
    if (kind && lists[kind]) return items(lists[kind])
    return notFound()
  }
  const body = c.body
  if (kind === 'conferences') return conference.act(mock, c.body(), key)
  if (kind === 'video') return undefined
  if (kind === 'me' && key === 'arrangements') {
    arrangements.set(`${c.user} ${verb}`, (body() as unknown as { text: string }).text)
    return undefined
  }
  if (kind === 'plans' && key === 'check') return plans.gaps
  if (kind === 'logout') return undefined
  if (kind === 'positions' && verb === 'groups') {
    deskGroups.set(key, (body() as unknown as { groups: number[] }).groups)
    return { position: Number(key), groups: deskGroups.get(key) }
  }
  if (kind === 'sites' && verb === 'lost') return setLost(mock, c, Number(key))
  if (kind === 'me' && key === 'password') {
    const u = data.users.find((v) => v.name === c.user)!
    u.must_change = false
    return undefined
  }
  if (kind === 'imports') return imports.act(c, key, verb)
  if (kind === 'messages' && !key) return postMessage(mock, c)
  if (kind === 'messages' && verb === 'receipts') return postReceipt(mock, c, key)
  if (kind === 'patches') return patch(mock, c, key)
  if (kind === 'alerts') return alert(mock, c, key, verb)
  if (kind === 'positions' && (verb === 'take' || verb === 'leave')) {
    const p = data.positions.find((v) => v.number === Number(key)) ?? notFound()
    Object.assign(p, verb === 'take' ? { occupant: c.user, since: Date.now() } : { occupant: undefined, since: undefined })
    mock.commit('position', p.number, p)
    return p
  }
  if (kind === 'calls') return callVerb(mock, c, key, verb)
  if (kind === 'site') { mock.live.exercise = (body() as unknown as { exercise: string }).exercise; return undefined }
  // Any other PUT creates or replaces a table's row. `kind.slice(0, -1)` is the singular: groups, group.
  if (kind && tables[kind] && c.method === 'PUT' && !sub && !verb) {
    const object = ((body() as Record<string, unknown>)[kind.slice(0, -1)] ?? body()) as Record<string, unknown>
    const [table, name] = tables[kind]
    const at = table.findIndex((o) => String(o[name]) === key)
    if (at >= 0 && table[at].revision !== object.revision) throw new Refusal('conflict', 'stale_revision', 409)
    object.revision = Number(object.revision ?? 0) + 1
    if (at >= 0) table[at] = object; else table.push(object)
    mock.commit(kind.slice(0, -1), key, object)
    return kind === 'users' && at < 0 ? { user: object, password: 'k7Qm-2xVt-9rLp' } : object
  }
  return notFound()
}

function postMessage(mock: Mock, c: Call): Message {
  if (!c.key) throw new Refusal('bad_request', 'no_key', 400)
  const req = c.body() as unknown as Message
  const me = mock.meOf(c.user)
  const m: Message = { ...req, id: c.key, from: me.unit!.number, by: c.user, hlc: Date.now(), at: Date.now(), seq: mock.seq + 1 }
  data.messages.push(m)
  mock.commit('message', m.id, m)
  return m
}
function postReceipt(mock: Mock, c: Call, message: string): Receipt {
  const { recipient, state } = c.body() as unknown as Receipt
  const r: Receipt = { message, recipient, state, steps: [{ state, at: Date.now(), by: c.user }] }
  mock.commit('receipt', `${message}/${recipient}`, r)
  return r
}
function setLost(mock: Mock, c: Call, site: number): undefined {
  const l: Lost = c.method === 'DELETE'
    ? { ...data.lost.get(site)!, heard: Date.now(), ended_by: c.user }
    : { ...(c.body() as unknown as Lost), site, at: Date.now(), by: c.user }
  // Each of the seven means of reaching the site must have been tried, or be lacking.
  if (c.method === 'POST' && l.tried.length + (l.lacking ?? []).length !== 7) throw new Refusal('bad_request', 'means_left', 400)
  data.lost.set(site, l)
  mock.commit('lost', site, l)
}
function patch(mock: Mock, c: Call, key?: string): Patch | undefined {
  if (c.method === 'DELETE') {
    const i = data.patches.findIndex((p) => p.id === key)
    data.patches.splice(i, 1)
    mock.commit('patch', key!)
    return undefined
  }
  const p: Patch = { ...(c.body() as unknown as Patch), id: c.key ?? data.id(), by: c.user, at: Date.now() }
  data.patches.push(p)
  mock.commit('patch', p.id, p)
  return p
}
function alert(mock: Mock, c: Call, key?: string, verb?: string): Alert {
  const me = mock.meOf(c.user)
  if (!key) {
    const a: Alert = {
      ...(c.body() as unknown as Alert), id: c.key ?? data.id(), unit: me.unit!.number, by: c.user, state: 'raised', raised: Date.now(), stage: 0,
    }
    data.alerts.push(a)
    mock.commit('alert', a.id, a)
    return a
  }
  const a = data.alerts.find((v) => v.id === key)
  if (!a) return notFound()
  Object.assign(a, verb === 'ack'
    ? { state: 'acknowledged', acked_at: Date.now(), acked_by: c.user, acked_position: me.position?.number }
    : { state: 'cleared', cleared_by: c.user, cleared_at: Date.now() })
  mock.commit('alert', a.id, a)
  return a
}
function callVerb(mock: Mock, c: Call, key?: string, verb?: string): CallInfo {
  const me = mock.meOf(c.user)
  const call: CallInfo = key
    ? (data.calls.find((v) => v.id === key) ?? notFound())
    : { id: c.key ?? data.id(), state: 'dialling', from: me.unit!.number, by: c.user, since: Date.now(), ...(c.body() as object) }
  if (!key) data.calls.push(call)
  const next: Record<string, CallInfo['state']> = {
    answer: 'answered', pickup: 'answered', hold: 'held', resume: 'answered', hang: 'ended', admit: 'in_group', dismiss: 'answered', transfer: 'ended',
  }
  if (verb) { call.state = next[verb]!; call.by = c.user; call.talk = `call:${call.id}` }
  mock.live.broadcast({ t: 'call', ...call })
  return call
}
const audit = () => ['login', 'group.set', 'break_in', 'force_clear', 'export', 'login'].map((action, i) => ({
  seq: i + 1, at: data.START + i * 600e3, by: i % 2 ? 'admin' : 'wangfang', action, target: String(10001 + i), result: i === 5 ? 'wrong_password' : 'ok',
  from: '10.0.0.21', detail: '', prev: 'aGFzaA==', hash: 'c2hhMjU2OmFiY2Rl',
}))
const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAoAAAAICAYAAADA+m62AAAAIklEQVR42mNkYPhfz0AEYBxVSF+FAAhKDveksOjmAAAAAElFTkSuQmCC'
