// @vitest-environment node
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { bad, level, ordered } from '../../src/gateways/condition'
import { adviceOf, whyOf } from '../../src/gateways/why'
import { zh } from '../../src/gateways/texts'
import type { GatewayState } from '../../src/wire/types'

const gateway = (name: string, more: Partial<GatewayState> = {}): GatewayState =>
  ({ name, node: 'a', kind: 'dmr', up: true, bars: -1, channels: [], facts: [], ...more })

test('a working device with a fault is a warning, a failed one an alarm', () => {
  const [healthy, faulty, down] = [gateway('c'), gateway('b', { fault: 'transmitter' }), gateway('d', { up: false, fault: 'unplugged' })]
  expect([healthy, faulty, down].map(level)).toEqual(['good', 'warn', 'bad'])
  expect(ordered([healthy, gateway('a'), faulty, down]).map((g) => g.name)).toEqual(['d', 'b', 'a', 'c'])
})

test('bad input is counted by reason, the most frequent first', () => {
  expect(bad({ bad: { truncated: 1, checksum: 9, unknown: 0 } })).toEqual([{ reason: 'checksum', n: 9 }, { reason: 'truncated', n: 1 }])
  expect(bad({})).toEqual([])
})

test('every fault message of a gateway has a translation', () => {
  const files = [
    'transports/beidou/state.go', 'transports/satphone/state.go', 'transports/trunk370/systems.go', 'transports/analogue/serve.go',
    'transports/internet/udpcl/away.go', 'cluster/overview/gateways.go', 'transports/usrp/health.go',
    'transports/usrp/gateway.go', 'transports/telephone/standing/state.go', 'transports/telephone/sipradio/gateway.go',
  ]
  // Collect the fault messages from the server's Go source.
  const messages = files.flatMap((f) => [
    ...readFileSync(`../../${f}`, 'utf8').matchAll(/(?:Fault\w+, |nodeGone, |\bloss = |\bdead = (?:true, )?)"([^"]+)"/g),
  ].map((m) => m[1]))
  messages.push(...[...readFileSync('../../transports/internet/tcpcl/condition.go', 'utf8').matchAll(/errors\.New\("([^"]+)"/g)].map((m) => m[1]))
  expect(messages.length).toBeGreaterThan(26)
  expect(messages.filter((s) => !(whyOf(s)! in zh.gateways.why))).toEqual([])
  expect(whyOf('open /dev/ttyUSB5: no such file or directory')).toBe('absent')
  expect(whyOf('something new')).toBeUndefined()
})

test('cameras have translated faults, and advice of their own', () => {
  const messages = ['flaw', 'pull', 'rtsp/camera', 'rtsp/media', 'srt/call', 'srt/demux', 'srt/stream'].flatMap((file) => [
    ...readFileSync(`../../transports/camera/${file}.go`, 'utf8').matchAll(/[Ww]hy(?::| :?=) [^"\n]*"([^"]+)"/g),
  ].map((m) => m[1]))
  expect(messages.length).toBeGreaterThan(13)
  expect(messages.filter((s) => !(whyOf(s)! in zh.gateways.why))).toEqual([])
  const advice: Record<string, string> = zh.gateways.todo
  for (const kind of ['srt', 'rtsp', 'sms_gateway']) expect(advice[adviceOf(kind, 'no_answer')]).toContain('网络')
  expect(advice[adviceOf('beidou', 'no_answer')]).toContain('波特率')
})
