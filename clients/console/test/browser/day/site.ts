import type { ChildProcess } from 'node:child_process'
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { request } from 'playwright-core'
import { until } from './checks.ts'

const HOST = '127.0.0.1'
/** The host name under which people open the console. */
export const NAME = 'diaodu.pingjiang.example'

export async function freePort(): Promise<number> {
  const server = createServer()
  await new Promise<void>((r) => server.listen(0, HOST, r))
  const { port } = server.address() as AddressInfo
  await new Promise((r) => server.close(r))
  return port
}

/** A node of a site on loopback, controlled by an operator's commands. */
export class Node {
  private constructor(readonly program: string, readonly name: string, readonly folder: string, readonly web: number, readonly sip: number) {}
  private process?: ChildProcess
  get url(): string { return `https://${HOST}:${this.web}` }
  get config(): string { return join(this.folder, `${this.name}.yaml`) }

  static async prepare(program: string, name: string, folder = mkdtempSync(join(tmpdir(), 'guantong-day-'))): Promise<Node> {
    const [web, sip, clusterPort] = [await freePort(), await freePort(), await freePort()]
    const node = new Node(program, name, folder, web, sip)
    writeFileSync(node.config, `
data: ${JSON.stringify(join(folder, name))}
site: { number: 1, name: 平江县应急指挥中心 }
node: ${name}
nodes: { listen: "${HOST}:${clusterPort}" }
console: { listen: "${HOST}:${web}", announce: "${HOST}:${web}", names: [${NAME}] }
trust: { listen: "${HOST}:0" }
media: { listen: "${HOST}:${web}" }
telephone: { udp: "${HOST}:${sip}", tcp: "", tls: "", rtp_low: ${20000 + (web % 100) * 100}, rtp_high: ${20099 + (web % 100) * 100} }
disk: { reserve: 16MB, warn: 32MB }
`)
    return node
  }

  /** Runs a command and returns its whole output. */
  async command(...args: string[]): Promise<string> {
    const p = spawn(this.program, [args[0], '-config', this.config, ...args.slice(1)])
    let output = ''
    for (const out of [p.stdout, p.stderr]) out.on('data', (d) => { output += String(d) })
    await new Promise((r) => p.on('close', r))
    return output
  }

  /** An invitation for another node. */
  async token(): Promise<string> { return /GTJ\S+@\S+/.exec(await this.command('token'))?.[0] ?? '' }

  async serve(...flags: string[]): Promise<void> {
    const p = this.process = spawn(this.program, ['serve', '-config', this.config, ...flags])
    let output = ''
    for (const out of [p.stdout, p.stderr]) out.on('data', (d) => { output = (output + String(d)).slice(-2000) })
    const api = await request.newContext({ ignoreHTTPSErrors: true })
    await until(async () => p.exitCode !== null || await api.get(`${this.url}/readyz`).then((r) => r.ok(), () => false), () => output, 60000)
    await api.dispose()
    if (p.exitCode !== null) throw new Error(`the server has ended: ${output}`)
  }

  /** Stops the server while something happens. Its connections stay open, as when a network dies silently. */
  async frozen(meanwhile: () => Promise<void>): Promise<void> {
    this.process?.kill('SIGSTOP')
    try { await meanwhile() } finally { this.process?.kill('SIGCONT') }
  }

  async kill(): Promise<void> {
    const p = this.process
    if (!p || p.exitCode !== null || p.signalCode) return
    const ended = new Promise((r) => p.on('close', r))
    p.kill('SIGKILL')
    await ended
  }
  remove(): void { rmSync(this.folder, { recursive: true, force: true }) }
}
