// @vitest-environment node
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { zh } from '../../src/telephones/texts'
import { server } from '../../src/telephones/store'
import type { SiteInfo } from '../../src/wire/types'

const site = (telephones: SiteInfo['telephones']): SiteInfo =>
  ({ number: 1, name: '', version: '', node: 'node-1', nodes: [], incarnation: 1, telephones })

it('shows the configured address for telephones', () => {
  expect(server(site({ host: '10.1.2.3', udp: 5060, tcp: 5060, tls: 5061 }))).toBe('10.1.2.3:5060 (UDP、TCP)、10.1.2.3:5061 (TLS)')
  expect(server(site({ host: 'fd00::7', udp: 5070 }))).toBe('[fd00::7]:5070 (UDP)')
})
it('explains every reason why a telephone is refused', () => {
  const reasons = [...readFileSync('../../transports/telephone/refused.go', 'utf8').matchAll(/^\tRefused\w+\s+= "(\w+)"/gm)].map((m) => m[1])
  expect(reasons.length).toBeGreaterThan(5)
  expect(reasons.filter((r) => !(r in zh.phones.why))).toEqual([])
})
