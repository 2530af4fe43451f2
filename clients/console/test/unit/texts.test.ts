// @vitest-environment node
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { Texts } from '../../src/i18n/table'
import { en, textFiles, zh } from '../../src/i18n/table'
import { sources } from './sources'

const flatten = (t: Texts, prefix = ''): [string, string][] =>
  Object.entries(t).flatMap(([k, v]) => (typeof v === 'string' ? [[prefix + k, v] as [string, string]] : flatten(v, `${prefix}${k}.`)))

describe('the texts', () => {
  const keys = new Set(flatten(zh).map(([k]) => k))
  it('has each key from one folder only', () => {
    // A key also gets lost if another folder has a section of that name.
    const declared = Object.values(textFiles).flatMap((file) => flatten(file.zh).map(([k]) => k))
    expect(declared.filter((k, i) => declared.indexOf(k) !== i || !keys.has(k))).toEqual([])
  })
  it('has every text that the sources use by a fixed key', () => {
    const missing: string[] = []
    for (const f of sources('src')) {
      for (const m of readFileSync(f, 'utf8').matchAll(/\bt\('([a-z_.\d]+)'/gi)) if (!keys.has(m[1])) missing.push(`${f}: ${m[1]}`)
    }
    expect(missing).toEqual([])
  })
  it('has a word for every action of the audit', () => {
    const readGo = (path: string) => readFileSync(join('../..', path), 'utf8')
    const all = (folder: string, recursive = false) => readdirSync(`../../${folder}`, { recursive, encoding: 'utf8' })
      .filter((f) => f.endsWith('.go') && !f.endsWith('_test.go')).map((f) => readGo(`${folder}/${f}`)).join('\n')
    const api = ['clients/api', 'clients/account', 'clients/enrolment', 'clients/dutyroom', 'fusion/dispatch', 'fusion/dispatch/calls']
      .map((folder) => all(folder)).join('\n')
    // Collect the audited actions from the server's Go source.
    const actions = [
      ...[...all('fusion/state', true).matchAll(/(?:\bAudit:|trimAction =)\s+"([a-z_.]+)"/g)].map((m) => m[1]),
      ...[...(api + all('cluster')).matchAll(/\.Action\([&\w.]+(?:\(\w+\))?, "([a-z_.]+)",|Action: "([a-z_.]+)"(?! \+)/g)].map((m) => m[1] ?? m[2]),
      ...[...readGo('clients/api/radio.go').matchAll(/\bcommand\(fleet\.(\w+),/g)].map((m) => `radio.${m[1].toLowerCase()}`),
      ...[...readGo('clients/api/call.go').matchAll(/^\t\t\{"(\w+)", (?:true|false), /gm)].map((m) => `call.${m[1]}`),
      ...[
        ...api.matchAll(/\.RightUsed\([\w.]+, identity\.(\w+),/g),
      ].map((m) => new RegExp(`\\b${m[1]}\\s+Right = "(\\w+)"`).exec(readGo('fusion/people/identity/right.go'))![1]),
    ]
    expect(actions.length).toBeGreaterThan(35)
    expect(actions).toEqual(expect.arrayContaining(['group.set', 'radio.stun']))
    expect(actions.filter((a) => !keys.has(`action.${a.replaceAll('.', '_')}`))).toEqual([])
  })
  it('has a word and advice for every fault of a gateway', () => {
    const faults = [...readFileSync('../../transports/gateway.go', 'utf8').matchAll(/^\tFault\w+\s+= "(\w+)"/gm)].map((m) => m[1])
    expect(faults.length).toBeGreaterThan(5)
    expect(faults.filter((f) => !keys.has(`gateways.fault.${f}`) || !keys.has(`gateways.todo.${f}`))).toEqual([])
  })
  it('has a word for every reason for a missing picture', () => {
    const files = (dir: string): string[] => readdirSync(dir, {
      withFileTypes: true,
    }).flatMap((f) => (f.isDirectory() ? files(join(dir, f.name)) : f.name.endsWith('.go') && !f.name.endsWith('_test.go') ? [join(dir, f.name)] : []))
    const read = (...paths: string[]) => paths.map((p) => readFileSync(p, 'utf8')).join('\n')
    const captures = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((m) => m[1])
    const all = read(...files('../../fusion/video'), ...files('../../transports/camera'))
    const steps = /func \(w Why\) String\(\) string \{\s*return \[...\]string\{(.*?)\}/.exec(all)![1]
    // Collect the reasons from the server's Go source.
    const codes = [
      'unreachable', 'no_answer', // reasons that the page itself sets
      ...captures(steps, /"(\w+)"/g),
      ...captures(all, /\.(?:Fail|end|dismissAll|RemoveFor)\("(\w+)"\)/g),
      ...captures(all, /\.End\([\w.]+, "(\w+)"\)/g),
      ...captures(all, /const codecChanged = "(\w+)"/g),
      ...captures(/func reasonOf\(.*?\n\}/s.exec(read('../../transports/camera/gb28181/session.go'))![0], /return "(\w+)"/g),
      ...captures(read(
        '../../fusion/video/switch.go', '../../fusion/video/steer.go', ...files('../pictures'), '../api/socket_video.go', '../api/video.go', '../../fusion/dispatch/calls/camera.go',
      ), /fusion\.E\(fusion\.\w+, "(\w+)"/g), ...captures(read('../pictures/wall.go'), /\.reportFreeSlot\(x\.slot, "(\w+)"\)/g),
    ]
    expect(codes).toEqual(expect.arrayContaining([
      'way_too_thin', 'no_key_frame', 'offline', 'removed', 'device_hung_up', 'device_busy', 'recording_over', 'codec_changed', 'viewer_full', 'not_allowed',
    ]))
    expect([...new Set(codes)].filter((c) => !keys.has(`video.why.${c}`) && !keys.has(`reason.${c}`))).toEqual([])
  })
  it('has the same keys and the same arguments in both languages', () => {
    const args = (s: string) => [...s.split('|').at(-1)!.matchAll(/\{(\w+)\}/g)].map((m) => m[1]).sort().join()
    const english = new Map(flatten(en))
    expect(flatten(zh).filter(([k, v]) => !english.has(k) || args(english.get(k)!) !== args(v))).toEqual([])
    expect(english.size).toBe(keys.size)
  })
  it('has no special characters of the formatter, but for English plurals', () => {
    expect([...flatten(zh).filter(([, v]) => /[|@]/.test(v)), ...flatten(en).filter(([, v]) => v.includes('@'))]).toEqual([])
  })
  it('has no keys with dots', () => { for (const [k] of flatten(zh)) expect(k).toMatch(/^[\w-]+(\.[\w-]+)*$/) })
})
