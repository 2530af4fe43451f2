import { readFileSync, writeFileSync } from 'node:fs'
import type { Network } from '../../../src/wire/types.ts'
import { until } from '../day/checks.ts'
import { printed } from '../day/founding.ts'
import { Node } from '../day/site.ts'
import type { Site } from '../rescue/site.ts'
import { RESCUE } from '../rescue/site.ts'
import { newID } from '../typhoon/county.ts'

const COUNTY = 1
const CITY = { site: 2, name: '市应急指挥中心' }
const BELOW = [
  { site: 3, name: '溪口镇', parent: COUNTY, code: '330324101', lat: 28.29, lon: 120.72 },
  { site: 4, name: '滨海镇', parent: COUNTY, code: '330324102', lat: 27.98, lon: 120.74 },
  { site: 5, name: '北坑村避灾点', parent: 3, code: '330324101201', lat: 28.37, lon: 120.88, dies: true },
]

/** The real servers above and below the county's. */
export class OtherSites {
  private readonly nodes = new Map<number, Node>()
  constructor(private readonly county: Site) {}
  private nodeOf(site: number): Node { return this.nodes.get(site) ?? this.county.node }

  private async start({ site, name }: typeof CITY): Promise<void> {
    const node = await Node.prepare(this.county.node.program, `site-${site}`, this.county.node.folder)
    this.nodes.set(site, node)
    const config = readFileSync(node.config, 'utf8')
    writeFileSync(node.config, config.replace(/^site:.*/m, `site: { number: ${site}, name: ${name} }`))
    const passwords = printed(await node.command('init'))
    await node.serve()
    const admin = await this.county.login('sysadmin', passwords.get('sysadmin')!, node)
    await admin('PUT', `/units/${site}0302`, { name: '值班员', kind: 'person' })
  }
  private async join(site: number, parent: number, code: string): Promise<void> {
    const invitation = await this.nodeOf(parent).command('site', 'invite', String(site))
    const token = /\S+@127\.0\.0\.1:\d+/.exec(invitation)
    if (!token) throw new Error(invitation)
    const output = await this.nodeOf(site).command('site', 'join', token[0], code)
    await until(async () => ['here', 'reachable'].includes(await this.stateOf(site)), () => output)
  }
  private async stateOf(site: number): Promise<string> {
    const { sites } = await this.county.dispatcher<Network>('GET', '/network')
    return sites.find((s) => s.site === site)?.state ?? ''
  }

  async formTree(): Promise<void> {
    for (const site of [CITY, ...BELOW]) await this.start(site)
    await this.nodeOf(CITY.site).command('site', 'place', '330300')
    await this.join(COUNTY, CITY.site, '330324')
    for (const { site, parent, code, lat, lon } of BELOW) {
      await this.join(site, parent, code)
      const pin = { kind: 'point', about: `site:${site}`, points: [{ lat, lon }] }
      await this.county.dispatcher('PUT', `/annotations/${newID()}`, pin)
    }
    await this.county.node.command('site', 'share', String(RESCUE), `below=${COUNTY}`)
  }
  /** Kills the village's server, and waits until the county knows. */
  async loseVillage(): Promise<void> {
    const { site } = BELOW.find((s) => s.dies)!
    await this.nodeOf(site).kill()
    await until(async () => await this.stateOf(site) === 'cut_off', () => this.stateOf(site), 120000)
  }
  async close(): Promise<void> { await Promise.all([...this.nodes.values()].map((node) => node.kill())) }
}
