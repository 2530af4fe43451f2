import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:net'
import { request } from 'playwright-core'
import { FRESH } from '../day/desk.ts'
import { printed } from '../day/founding.ts'
import { Node } from '../day/site.ts'

// The numbers of the two groups, and of the team leader's unit.
export const RESCUE = 10011
export const SHELTER = 10012
const LEADER = 10301

export type Call = <T = unknown>(method: string, path: string, data?: unknown) => Promise<T>

/** A site with two groups. A fake SIP exchange and a fake push service on loopback record what reaches them. */
export class Site {
  /** The numbers that the exchange was asked to call. */
  readonly dialled: string[] = []
  pushed = 0
  pushHost = ''
  teamLink = ''
  leaderLink = ''
  dispatcher!: Call
  /** Logs in as a second dispatcher. */
  colleague!: () => Promise<Call>
  admin!: Call
  security!: Call
  private passwords = new Map<string, string>()
  private exchange = createSocket('udp4', (packet, from) => {
    const text = String(packet)
    const number = /^INVITE sip:(\d+)@/.exec(text)?.[1]
    if (number) this.dialled.push(number)
    const echoedHeaders = text.split('\r\n').filter((line) => /^(Via|From|To|Call-ID|CSeq):/i.test(line))
    const answer = [`SIP/2.0 ${number ? '486 Busy Here' : '200 OK'}`, ...echoedHeaders, 'Content-Length: 0', '', '']
    if (!text.startsWith('ACK')) this.exchange.send(answer.join('\r\n'), from.port, from.address)
  })
  private pushService = createServer((socket) => { this.pushed++; socket.destroy() })
  private constructor(readonly node: Node) {}

  static async prepare(program: string): Promise<Site> {
    const s = new Site(await Node.prepare(program, 'node-1'))
    await Promise.all([once(s.exchange.bind(0, '127.0.0.1'), 'listening'), once(s.pushService.listen(0, '127.0.0.1'), 'listening')])
    s.pushHost = `127.0.0.1:${(s.pushService.address() as AddressInfo).port}`
    const config = readFileSync(s.node.config, 'utf8').replace('console: {', 'console: { team_places: true,')
      .replace('telephone: {', `telephone: { trunks: [{ name: pstn, hosts: ["127.0.0.1:${s.exchange.address().port}"], transport: udp }],`)
    // Texts that a check leaves unread must not raise alerts in the middle of a later one.
    const alerts = 'alerts: { silent_page: 2s, plea: 1h, unread: 1h }'
    writeFileSync(s.node.config, `${config}${alerts}\npush: { hosts: ["${s.pushHost}"], contact: "mailto:duty@county.example" }\n`)
    s.passwords = printed(await s.node.command('init'))
    return s
  }

  /** Founds the site: starts the server, and creates the groups, the users and the phones' invitation links. */
  async found(): Promise<void> {
    await this.node.serve()
    const [system, security] = [await this.login('sysadmin', this.passwords.get('sysadmin')!), await this.login('secadmin', this.passwords.get('secadmin')!)]
    this.admin = system
    this.security = security
    await system('PUT', `/units/${LEADER}`, { number: LEADER, name: '李强', kind: 'person' })
    for (const [group, name] of [[RESCUE, '抢险一队'], [SHELTER, '转移安置组']] as const) {
      await system('PUT', `/groups/${group}`, { number: group, name, kind: 'talk' })
      await system('PUT', `/groups/${group}/members/${LEADER}`, { group, unit: LEADER, talk: true })
    }
    await system('PUT', '/units/10302', { number: 10302, name: '值班员', kind: 'person' })
    const user = (name: string, unit: number) => security<{ password: string }>('PUT', `/users/${name}`, { user: { name, unit, roles: ['dispatcher'] } })
    const { password } = await user('liqiang', LEADER)
    this.dispatcher = await this.login('zhiban', (await user('zhiban', 10302)).password)
    const link = async (by: Call, what: object) => `${this.node.url}/m#${(await by<{ code: string }>('POST', '/phones/invitations', what)).code}`
    this.teamLink = await link(this.dispatcher, { groups: [RESCUE, SHELTER] })
    const inviteLeader = async () => { this.leaderLink = await link(security, { user: 'liqiang' }) }
    await inviteLeader()
    this.colleague = async () => {
      const call = await this.login('liqiang', password)
      await inviteLeader() // the first log-in changes the password, which ends earlier invitations
      return call
    }
  }

  /** Replaces the auditor's first password, so that a page can log in. */
  async admitAuditor(): Promise<void> { await this.login('auditadmin', this.passwords.get('auditadmin')!) }

  /** Logs in for the first time, here or at another site's node. */
  async login(user: string, password: string, node = this.node): Promise<Call> {
    const api = await request.newContext({ ignoreHTTPSErrors: true, timeout: 60000 })
    let token = ''
    const call: Call = async <T>(method: string, path: string, data?: unknown) => {
      const res = await api.fetch(`${node.url}/api/v1${path}`, { method, data, headers: token ? { Authorization: `Bearer ${token}` } : {} })
      const text = await res.text()
      if (!res.ok()) throw new Error(`${method} ${path}: ${text}`)
      return (text ? JSON.parse(text) : undefined) as T
    }
    token = (await call<{ token: string }>('POST', '/login', { user, password })).token
    await call('POST', '/me/password', { old: password, new: FRESH })
    token = (await call<{ token: string }>('POST', '/login', { user, password: FRESH })).token
    return call
  }

  async list<T>(path: string): Promise<T[]> { return (await this.dispatcher<{ items?: T[] }>('GET', path)).items ?? [] }

  async close(): Promise<void> {
    this.exchange.close()
    this.pushService.close()
    await this.node.kill()
    this.node.remove()
  }
}
