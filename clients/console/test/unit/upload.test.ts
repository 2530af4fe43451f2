import { describe, expect, it } from 'vitest'
import { CHUNK, type Store, upload } from '../../src/messages/upload'
import { WireError } from '../../src/wire/http'
import type { Upload } from '../../src/wire/types'

const networkError = () => new WireError('cut_off', 'unreachable')
const file = (size: number) => new File([new Uint8Array(size).fill(7)], 'a.bin')
const noDelay = () => Promise.resolve()

/** A server that stores uploads. `fail` can interrupt a request before or after it takes effect. */
class FakeServer {
  /** The number of octets received. */
  got = 0
  size = 0
  hash = ''
  calls: string[] = []
  constructor(private fail: (call: string, n: number) => 'before' | 'half' | 'after' | undefined = () => undefined) {}
  private state = (): Upload => ({ id: 'u', offset: this.got, size: this.size, done: this.got === this.size })
  private step(name: string, octets: number): Upload {
    this.calls.push(name)
    const how = this.fail(name, this.calls.filter((c) => c === name).length)
    if (how === 'before') throw networkError()
    this.got += how === 'half' ? Math.floor(octets / 2) : octets
    if (how) throw networkError()
    return this.state()
  }
  begin = (m: { size: number; hash: string }) => { this.size = m.size; this.hash = m.hash; return Promise.resolve().then(() => this.step('begin', 0)) }
  append = (_: string, offset: number, chunk: Blob) => Promise.resolve().then(() => {
    if (offset !== this.got) throw new WireError('conflict', 'wrong_offset', '', 409)
    return this.step('append', chunk.size)
  })
  ask = () => Promise.resolve().then(() => this.step('state', 0))
}
const store = (server: FakeServer): Store => ({ begin: server.begin, append: server.append, state: server.ask })

describe('an upload', () => {
  it('sends a file in chunks and names it by its SHA-256', async () => {
    const server = new FakeServer()
    const progress: number[] = []
    const a = await upload(file(CHUNK * 2 + 5), (p) => progress.push(p.sent), store(server), undefined, noDelay)
    expect(server.calls).toEqual(['begin', 'append', 'append', 'append'])
    expect(a.hash).toMatch(/^sha256:[0-9a-f]{64}$/)
    expect(server.hash).toBe(a.hash)
    expect(progress).toEqual([CHUNK, CHUNK * 2, CHUNK * 2 + 5, CHUNK * 2 + 5])
  })
  it('knows the SHA-256 of "abc" (FIPS 180-4)', async () => {
    const a = await upload(new File(['abc'], 'a'), () => undefined, store(new FakeServer()), undefined, noDelay)
    expect(a.hash).toBe('sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad')
  })
  it.each(['before', 'half', 'after'] as const)("continues at the server's offset if a chunk fails %s it arrives", async (how) => {
    const server = new FakeServer((name, n) => (name === 'append' && n === 2 ? how : undefined))
    await upload(file(CHUNK * 3), () => undefined, store(server), undefined, noDelay)
    expect(server.got).toBe(CHUNK * 3)
    expect(server.calls).toContain('state')
  })
  it('starts again if the server has finished it but the answer was lost', async () => {
    const server = new FakeServer((name, n) => (name === 'append' && n === 2 ? 'after' : undefined))
    const s = store(server)
    s.state = async () => { server.calls.push('state'); throw new WireError('not_found', 'upload_unknown', '', 404) }
    const a = await upload(file(CHUNK * 2), () => undefined, s, undefined, noDelay)
    expect(server.calls).toEqual(['begin', 'append', 'append', 'state', 'begin'])
    expect(a.size).toBe(CHUNK * 2)
  })
  it("continues an earlier page's upload", async () => {
    const server = new FakeServer()
    server.got = CHUNK
    await upload(file(CHUNK * 2), () => undefined, store(server), undefined, noDelay)
    expect(server.calls).toEqual(['begin', 'append'])
  })
  it('asks again when the offset was wrong', async () => {
    const server = new FakeServer()
    const s = store(server)
    const begin = s.begin
    s.begin = async (m) => { const u = await begin(m); server.got = 10; return u }
    await upload(file(100), () => undefined, s, undefined, noDelay)
    expect(server.got).toBe(100)
  })
  it('gives up on a final refusal, a large file, or an abort', async () => {
    const full: Store = { ...store(new FakeServer()), begin: () => Promise.reject(new WireError('full', 'disk_reserve')) }
    await expect(upload(file(5), () => undefined, full, undefined, noDelay)).rejects.toMatchObject({ reason: 'disk_reserve' })
    const huge = { size: 51 * 1024 * 1024, name: 'x' } as File
    await expect(upload(huge, () => undefined, store(new FakeServer()), undefined, noDelay)).rejects.toMatchObject({ reason: 'file_too_large' })
    await expect(upload(file(5), () => undefined, store(new FakeServer()), AbortSignal.abort(), noDelay)).rejects.toThrow()
  })
})
