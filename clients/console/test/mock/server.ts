import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join, normalize } from 'node:path'
import { WebSocketServer } from 'ws'
import type { Event } from '../../src/wire/types.ts'
import * as data from './data.ts'
import { answerTo, Refusal } from './live.ts'
import { Live } from './live.ts'
import { phones } from './phones.ts'
import { sheet, situation } from './situation.ts'

/** The mock also passes on objects as a page has sent them, so their type isn't known. */
type AnyEvent = Omit<Event, 'type' | 'data'> & { type: string; data?: unknown }

const contentTypes: Record<string, string> = {
  '.html': 'text/html; charset=utf-8', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml', '.json': 'application/json', '.png': 'image/png',
}
const policy = (others: string) =>
  "default-src 'self'; script-src 'self'; style-src 'self' 'unsafe-inline'; media-src 'self' blob:; img-src 'self' blob: data:; worker-src 'self' blob:; connect-src 'self' wss: ws:"
    + others
const ID = /^[0-9a-f]{32}$/

/** A server for tests. It follows the client protocol strictly and keeps everything in memory. */
export class Mock {
  readonly live = new Live(this)
  readonly events: AnyEvent[] = []
  readonly requests: string[] = []
  private server: Server
  private uploads = new Map<string, { id: string; size: number; name: string; type: string; hash: string; data: Buffer }>()
  /** The replies already given, by Idempotency-Key. */
  private done = new Map<string, unknown>()
  /** User names by token. */
  private sessions = new Map<string, string>()
  /** The site's other nodes, with the same log-ins and events. */
  private others: Mock[] = []
  name = 'node-1'
  url = ''
  /** The number of PATCH requests to interrupt after half their octets. */
  breakUploads = 0
  /** Accepts requests but never answers them. */
  stuck = false
  /** The number of answers to lose after the change was made. */
  loseAnswers = 0
  seq = 100

  constructor(private dist?: string) {
    this.server = createServer((req, res) => void this.serve(req, res))
    const wss = new WebSocketServer({ noServer: true, handleProtocols: (offered) => offered.has('guantong') && 'guantong' })
    this.server.on('upgrade', (req, socket, head) => {
      const user = this.userOf(req)
      if (!user || req.url?.split('?')[0] !== '/api/v1/ws' || !this.ours(req.headers.origin)) {
        socket.end('HTTP/1.1 401 Unauthorized\r\n\r\n')
        return
      }
      wss.handleUpgrade(req, socket, head, (ws) => this.live.attach(ws, user))
    })
  }

  async listen(port = 0): Promise<string> {
    await new Promise<void>((r) => this.server.listen(port, '127.0.0.1', r))
    return this.url = `http://localhost:${(this.server.address() as AddressInfo).port}`
  }

  /** Makes this and another server nodes of one site. */
  beside(other: Mock, name: string): void {
    this.others.push(other)
    other.others.push(this)
    other.sessions = this.sessions
    other.done = this.done
    other.name = name
  }
  get nodes(): { node: string; url: string }[] { return [this, ...this.others].map((m) => ({ node: m.name, url: m.url })) }
  private ours(origin: string | undefined): boolean { return this.nodes.some((n) => n.url === origin) }
  async close(): Promise<void> { this.live.close(); this.server.closeAllConnections(); await new Promise((r) => this.server.close(r)) }

  /** Sends a durable event, as after a commit. */
  commit(type: string, key: string | number, value?: unknown): void {
    const change = value === undefined ? { gone: true } : { data: value }
    const ev: AnyEvent = { seq: ++this.seq, at: Date.now(), type, key: String(key), ...change }
    for (const m of [this, ...this.others]) {
      m.seq = this.seq
      m.events.push(ev)
      m.live.broadcast({ t: 'event', ...ev })
    }
  }

  meOf(user: string) {
    const u = data.users.find((v) => v.name === user)!
    return { user: u, unit: data.units.find((v) => v.number === u.unit), rights: data.rights, position: data.positions.find((p) => p.occupant === user) }
  }

  private userOf(req: IncomingMessage): string | undefined {
    const token = /^Bearer (\w+)$/.exec(req.headers.authorization ?? '')?.[1] ?? /bearer\.(\w+)/.exec(req.headers['sec-websocket-protocol'] ?? '')?.[1]
      ?? /guantong=([0-9a-f]+)/.exec(req.headers.cookie ?? '')?.[1]
    return token ? this.sessions.get(token) : undefined
  }

  private async serve(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const url = new URL(req.url ?? '/', 'http://x')
    if (!url.pathname.startsWith('/api/v1/')) { this.page(url.pathname, res); return }
    this.requests.push(`${req.method} ${url.pathname}${url.search}`)
    if (this.ours(req.headers.origin)) res.setHeader('Access-Control-Allow-Origin', req.headers.origin!)
    if (req.method === 'OPTIONS') {
      res.writeHead(204, {
        'Access-Control-Allow-Methods': 'GET, POST, PUT, PATCH, DELETE',
        'Access-Control-Allow-Headers': 'Authorization, Content-Type, Idempotency-Key, Upload-Offset, Range',
      }).end()
      return
    }
    if (this.stuck) return
    const chunks: Buffer[] = []
    for await (const c of req) chunks.push(c as Buffer)
    try {
      const reply = await this.api(req, res, url, Buffer.concat(chunks))
      if (req.method === 'POST' && this.loseAnswers > 0) { this.loseAnswers--; res.destroy(); return }
      if (reply instanceof Buffer) { res.writeHead(200, { 'Content-Type': 'image/png' }).end(reply); return }
      res.writeHead(200, { 'Content-Type': 'application/json' }).end(reply === undefined ? '' : JSON.stringify(reply))
    } catch (err) {
      const e = err instanceof Refusal ? err : new Refusal('broken', 'internal', 500, String(err))
      res.writeHead(e.status, { 'Content-Type': 'application/json' })
        .end(JSON.stringify({ error: { fault: e.fault, reason: e.reason, detail: e.detail } }))
    }
  }

  private page(path: string, res: ServerResponse): void {
    const file = normalize(join(this.dist ?? '.', path === '/' ? 'index.html' : path === '/m' ? 'm.html' : path))
    try {
      const text = path === '/reach.html' ? '' : readFileSync(file)
      res.writeHead(200, {
        'Content-Type': contentTypes[extname(file)] ?? 'application/octet-stream',
        'Content-Security-Policy': policy(this.others.map((m) => ' ' + m.url).join('')),
      }).end(text)
    } catch { res.writeHead(404).end() }
  }

  private async api(req: IncomingMessage, res: ServerResponse, url: URL, body: Buffer): Promise<unknown> {
    const path = url.pathname.slice('/api/v1'.length)
    const json = () => {
      try { return JSON.parse(body.toString() || '{}') as Record<string, never> } catch { throw new Refusal('bad_request', 'bad_json', 400) }
    }
    if (path === '/login' && req.method === 'POST') return this.login(json(), res)
    if (path === '/first-page') return { open: false }
    if (path === '/phones/preview') return { site: '青山县', team: '抢险一队', message_days: 180, recording_days: 180 }
    if (path === '/phones' || path === '/phones/session') {
      return phones(path, json(), req.headers['idempotency-key'] as string | undefined, (user) => this.open(user, res))
    }
    if (path === '/situation/table') return sheet()
    if (path === '/situation') return situation(this.name, this.nodes)
    const user = this.userOf(req)
    if (!user) throw new Refusal('not_allowed', 'login', 401)
    if (path === '/me/token') return { token: [...this.sessions].find(([, u]) => u === user)![0] }
    if (path === '/me/renew') {
      if ((json() as { password?: string }).password !== 'secret') throw new Refusal('not_allowed', 'wrong_password', 403)
      return { expires: Date.now() + 12 * 3600e3 }
    }
    if (path === '/phones/waiting' || path === '/former-names') return { items: [] }
    if (path === '/keys' || path === '/locks') return { items: [] }
    if (path === '/me/consent') return {}
    if (path === '/phones/telephone') return { extension: false, outside: true, number: '', may_enter: true }
    if (path === '/nameplate') return { name: situation(this.name, this.nodes).site }
    if (path === '/maps' || path === '/annotations') return { items: [] }
    if (path === '/nodes') return { items: data.nodes(this.nodes) }
    if (req.method !== 'GET' && !this.ours(req.headers.origin)) throw new Refusal('not_allowed', 'origin', 403)
    const key = req.headers['idempotency-key'] as string | undefined
    if (key !== undefined && !ID.test(key)) throw new Refusal('bad_request', 'bad_id', 400)
    if (key && this.done.has(key)) return this.done.get(key)
    const reply = path.startsWith('/uploads')
      ? this.upload(req, path, body, json)
      : this.object(user, req.method ?? 'GET', path, url.searchParams, json, key, body)
    if (key) this.done.set(key, reply)
    return reply
  }

  private login(b: Record<string, never>, res: ServerResponse): unknown {
    const { user, password, totp } = b as { user?: string; password?: string; totp?: string }
    if (!data.users.some((u) => u.name === user) || password !== 'secret') throw new Refusal('not_allowed', 'wrong_password', 403)
    if (user === 'wangfang' && !totp) return { needs_totp: true }
    return this.open(user!, res)
  }

  private open(user: string, res: ServerResponse): unknown {
    const token = createHash('sha256').update(String(Math.random())).digest('hex')
    this.sessions.set(token, user)
    res.setHeader('Set-Cookie', `guantong=${token}; HttpOnly; SameSite=Strict; Path=/`)
    return { token, expires: Date.now() + 3600e3, me: this.meOf(user), nodes: this.nodes }
  }

  private upload(req: IncomingMessage, path: string, body: Buffer, json: () => Record<string, never>): unknown {
    const state = (u: NonNullable<ReturnType<typeof this.uploads.get>>) => {
      const done = u.data.length === u.size
      return { id: u.id, offset: u.data.length, size: u.size, done, ...(done ? { file: { hash: u.hash, name: u.name, type: u.type, size: u.size } } : {}) }
    }
    if (req.method === 'POST') {
      const meta = json() as unknown as { name: string; type: string; size: number; hash: string }
      if (!/^sha256:[0-9a-f]{64}$/.test(meta.hash)) throw new Refusal('bad_request', 'bad_hash', 400)
      const known = [...this.uploads.values()].find((u) => u.hash === meta.hash)
      if (known) return state(known)
      const u = { ...meta, id: data.id(Math.floor(Math.random() * 1e9)), data: Buffer.alloc(0) }
      this.uploads.set(u.id, u)
      return state(u)
    }
    const u = this.uploads.get(path.slice('/uploads/'.length))
    if (!u) throw new Refusal('not_found', 'upload', 404)
    if (req.method === 'PATCH') {
      if (Number(req.headers['upload-offset']) !== u.data.length) throw new Refusal('conflict', 'wrong_offset', 409)
      if (this.breakUploads-- > 0) {
        u.data = Buffer.concat([u.data, body.subarray(0, body.length / 2)])
        throw new Refusal('cut_off', 'broken_off', 503)
      }
      u.data = Buffer.concat([u.data, body])
      if (u.data.length === u.size && 'sha256:' + createHash('sha256').update(u.data).digest('hex') !== u.hash) {
        this.uploads.delete(u.id)
        throw new Refusal('bad_request', 'hash_mismatch', 400)
      }
    }
    return state(u)
  }

  private object(
    user: string, method: string, path: string, p: URLSearchParams, json: () => Record<string, never>, key: string | undefined, body: Buffer,
  ): unknown {
    return answerTo(this, { user, method, path, query: p, body: json, key, raw: body })
  }
}
