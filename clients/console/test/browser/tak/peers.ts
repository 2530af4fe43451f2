import { execFileSync, spawn } from 'node:child_process'
import { readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { TAKPackage } from '../../../src/wire/types.ts'
import { until } from '../day/checks.ts'

const WAIT_MS = 15_000

/** Unpacks a data package, and returns its folder. */
export function unpack(p: TAKPackage, into: string): string {
  const folder = join(into, p.id)
  writeFileSync(`${folder}.zip`, Buffer.from(p.zip ?? '', 'base64'))
  execFileSync('unzip', ['-q', `${folder}.zip`, '-d', folder])
  return folder
}

interface CoT { to_xml(): string; uid(): string }
interface Client { open: boolean; on(event: string, f: (e: CoT) => void): void; write(e: CoT[]): void; destroy(): void }
interface Connector { default: { connect(name: string, url: URL, auth: object): Promise<Client> } }
interface Events { default: { from_geojson(feature: object): CoT }; DirectChat: new (chat: object) => CoT }

/** Connects node-tak, which is installed in a folder of its own. */
export async function nodeTAK(installed: string, address: string, folder: string, uid: string) {
  const load = <T>(name: string) =>
    import(pathToFileURL(createRequire(resolve(installed, 'package.json')).resolve(name)).href) as Promise<T>
  const [tak, cot] = [await load<Connector>('@tak-ps/node-tak'), await load<Events>('@tak-ps/node-cot')]
  const [cert, key] = ['pem', 'key'].map((kind) => readFileSync(join(folder, `pem/client.${kind}`), 'utf8'))
  const client = await tak.default.connect(uid, new URL(`ssl://${address}`), { cert, key })
  const got: CoT[] = []
  client.on('cot', (e) => got.push(e))
  client.on('error', () => undefined) // a check then misses its event
  await until(() => client.open, () => 'no connection', WAIT_MS)
  const find = (parts: string[]) => got.find((e) => parts.every((part) => e.to_xml().includes(part)))
  const send = (id: string, properties: object, geometry: object) => client.write([
    cot.default.from_geojson({ id, type: 'Feature', properties: { stale: 300e3, ...properties }, geometry }),
  ])
  return {
    send,
    locate: (lat: number, lon: number) => send(uid, {
      type: 'a-f-G-U-C', how: 'm-g', callsign: uid, takv: { platform: 'node-tak', version: '8' },
      contact: { endpoint: '*:-1:stcp' },
    }, { type: 'Point', coordinates: [lon, lat] }),
    chat: (room: string, message: string) =>
      client.write([new cot.DirectChat({ from: { uid, callsign: uid }, to: { uid: room, callsign: room }, message })]),
    async has(...parts: string[]): Promise<CoT> {
      await until(() => !!find(parts), () => `node-tak lacks ${parts.join()}`, WAIT_MS)
      return find(parts)!
    },
    close: () => client.destroy(),
  }
}

/** Starts goatak's client at 28.47° N, 119.5° E. It is driven through its own web API, which has no log-in. */
export function goatak(program: string, address: string, folder: string) {
  const port = 18090
  const store = join(folder, readdirSync(folder).find((name) => name.startsWith('client-'))!)
  writeFileSync(join(folder, 'goatak.yml'), JSON.stringify({
    server_address: `${address}:ssl`, web_port: port, gpsd: '', ssl: { cert: store, password: 'atakatak' },
    me: { callsign: 'GO', uid: 'GO-1', lat: 28.47, lon: 119.5 },
  }))
  const child = spawn(resolve(program), ['-config', 'goatak.yml'], { cwd: folder, stdio: 'ignore' })
  const call = (path: string, body?: object) => fetch(`http://127.0.0.1:${port}/api/${path}`, body && {
    method: 'POST', body: JSON.stringify(body), headers: { 'content-type': 'application/json' },
  }).then((reply) => reply.text(), () => '')
  return {
    call,
    has: (path: string, text: string) =>
      until(async () => (await call(path)).includes(text), () => `goatak lacks ${text}`, WAIT_MS),
    close: () => child.kill(),
  }
}
