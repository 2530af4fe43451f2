import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { Agent, request } from 'node:https'
import { text } from 'node:stream/consumers'
import WebSocket from 'ws'
import type { Place } from '../../../src/input/place.ts'
import type { PhoneReply, Unit } from '../../../src/wire/types.ts'
import type { Call, Site } from '../rescue/site.ts'
import { RESCUE, SHELTER } from '../rescue/site.ts'

// A coastal county. Its people are named by their roles, and its villages are made up.

export const villages = ([
  ['上溪村', 28.2, 120.74], ['下溪村', 28.11, 120.66], ['东岙村', 28.16, 120.96], ['海塘村', 27.93, 120.84],
  ['西岭村', 28.27, 120.55], ['江口村', 28.04, 120.86], ['北坑村', 28.35, 120.8], ['南湾村', 27.94, 120.6],
] as const).map(([name, lat, lon]) => ({ name, lat, lon }))
export const VILLAGERS = 24
/** In the order of their distance from the first village. */
export const teams = ([
  ['消防救援大队', '消防员', 28.22, 120.8], ['县人民医院', '急救员', 28.24, 120.67], ['民兵抢险队', '民兵', 28.12, 120.79],
  ['供电抢修班', '电工', 28.3, 120.93], ['城关派出所', '民警', 28.06, 120.54],
] as const).map(([org, role, lat, lon]) => ({ org, role, lat, lon }))
export const newID = (): string => randomBytes(16).toString('hex')

/** Calls the API from a loopback address of its own, as each device has one. */
export function caller(site: Site, token: string, host: number): Call {
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false, localAddress: `127.0.1.${host}` })
  return <T>(method: string, path: string, data?: unknown) => new Promise<T>((resolve, reject) => {
    const headers = {
      'Content-Type': typeof data === 'string' ? 'text/csv' : 'application/json',
      Authorization: `Bearer ${token}`,
    }
    request(`${site.node.url}/api/v1${path}`, { method, agent, headers }, (answer) => {
      text(answer).then((body) => {
        if (answer.statusCode! >= 300) throw new Error(`${method} ${path}: ${body}`)
        resolve((body ? JSON.parse(body) : undefined) as T)
      }).catch(reject)
    }).on('error', reject).end(typeof data === 'string' ? data : JSON.stringify(data))
  })
}

export async function describe(site: Site, unit: number, org: string, { lat, lon }: Place): Promise<void> {
  const [before] = await site.list<Unit>(`/units?q=${unit}`)
  await site.admin('PUT', `/units/${unit}`, { ...before, org })
  await site.admin('PUT', `/contacts/${unit}`, { unit, mobiles: [`139000${unit}`] })
  await site.dispatcher('PUT', `/units/${unit}/fix`, { lat, lon })
}

export interface Member { unit: number; call: Call }
/** Enrols a phone without a page, which stays online until the server ends. */
async function bringOnline(site: Site, name: string, host: number): Promise<Member> {
  const stranger = caller(site, '', host)
  const inviteCode = site.teamLink.split('#')[1]
  const { id, secret, unit } = await stranger<PhoneReply>('POST', '/phones', { code: inviteCode, name })
  const { token } = await stranger<{ token: string }>('POST', '/phones/session', { id, secret })
  const socket = new WebSocket(`${site.node.url}/api/v1/ws`, {
    rejectUnauthorized: false, headers: { Authorization: `Bearer ${token}` },
  })
  await once(socket, 'open')
  socket.on('error', () => undefined).send(JSON.stringify({ t: 'hello', after: -1 }))
  socket.on('message', (m: Buffer) => { if (m.includes('"ping"')) socket.send(JSON.stringify({ t: 'pong' })) })
  return { unit, call: caller(site, token, host) }
}

async function addVillages(site: Site): Promise<void> {
  const features = villages.map(({ name, lat, lon }) =>
    ({ type: 'Feature', properties: { name }, geometry: { type: 'Point', coordinates: [lon, lat] } }))
  const file = Buffer.from(JSON.stringify({ type: 'FeatureCollection', features }))
  const uploaded = await site.admin<{ hash: string }>('POST', '/layers/file', file)
  await site.admin('POST', '/layers', { name: '村庄', hash: uploaded.hash })
  await Promise.all(villages.map(async ({ name, lat, lon }, v) => {
    const group = 10021 + v
    await site.admin('PUT', `/groups/${group}`, { name: `${name}防汛`, kind: 'talk', dispatchers_assign: true })
    for (let i = 0; i < VILLAGERS - 2 * v; i++) {
      const unit = 12000 + 100 * v + i
      const unitName = `网格员${v + 1}${String(i + 1).padStart(2, '0')}`
      await site.admin('PUT', `/units/${unit}`, { name: unitName, kind: 'person' })
      await describe(site, unit, `${v % 2 ? '滨海镇' : '溪口镇'}/${name}`,
        { lat: lat + Math.sin(i) * i / 4000, lon: lon + Math.cos(i) * i / 4000 })
      await site.admin('PUT', `/groups/${group}/members/${unit}`, { group, unit, talk: true })
    }
  }))
}

/** Fills a site, and returns the two members of each team. */
export async function populate(site: Site): Promise<Member[][]> {
  await addVillages(site)
  await site.admin('PUT', '/positions/10910', { name: '值班席' })
  await site.admin('PUT', '/positions/10910/groups', { groups: [RESCUE, SHELTER] })
  const members = teams.map((): Member[] => [])
  for (const [t, team] of teams.entries()) {
    for (const n of [1, 2]) {
      members[t].push(await bringOnline(site, `${team.role}${n}`, 2 * t + n))
      await describe(site, members[t][n - 1].unit, team.org, { lat: team.lat + n / 500, lon: team.lon })
    }
  }
  return members
}
