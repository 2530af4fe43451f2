import { level } from '../gateways/condition'
import type { Level } from '../ui/level'
import type { GatewayState } from '../wire/types'

const intakes = ['warning_feed', 'warning_directory', 'warning_sender']
const outlets = ['sms_gateway', 'satphone', 'beidou', 'trunk', 'broadcast', 'webhook', 'cap_out', 'cap_feed', 'speech']

export const isIntake = (g: GatewayState): boolean => intakes.includes(g.kind)
export const isOutlet = (g: GatewayState): boolean => outlets.includes(g.kind)

/** The state of the ways by which warnings come and leave. An empty feed is never shown as good. */
export function verdict(all: GatewayState[], unread: boolean): { id: string; level: Level; names: string } {
  const of = (id: string, how: Level, list: GatewayState[]) => ({ id, level: how, names: [...new Set(list.map((g) => g.name))].join('、') })
  const [ins, outs] = [all.filter(isIntake), all.filter(isOutlet)]
  const ill = (list: GatewayState[]) => list.filter((g) => level(g) !== 'good')
  const empty = ins.filter((g) => g.facts?.some((f) => f.name === 'entries' && f.value === '0'))
  if (unread) return of('unread', 'bad', [])
  if (ill(ins).length) return of('intake_down', 'bad', ill(ins))
  if (ill(outs).length) return of('outlet_down', 'bad', ill(outs))
  if (empty.length) return of('empty', 'warn', empty)
  return ins.length ? of('well', 'good', ins) : of('no_intake', 'warn', [])
}
