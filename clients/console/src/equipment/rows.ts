import type { Level } from '../ui/level'
import type { Equipment, EquipmentState, NodeEquipment } from '../wire/types'

/** A node's answer, or why there is none. */
export type NodeAnswer = NodeEquipment & { away?: string }

/** How a device is at one node. word is a key under `equipment`, unless there is a fault. */
export interface Standing { node: string; word: string; level: Level; fault?: string; why?: string; test?: string }

export interface Row { key: string; name: string; form: string; stored?: Equipment; standings: Standing[] }

function standingOf(node: string, d: EquipmentState): Standing {
  const { fault, why, test } = d
  if (d.state === 'faulty') return { node, word: 'faulty', level: 'bad', fault, why, test }
  if (d.state === 'works') return { node, word: 'works', level: 'good', test }
  return { node, word: d.state ? 'untried' : 'applied', level: 'dim', test }
}

/** The state of an earlier revision says nothing about this one. */
function standingAt(n: NodeAnswer, x: Equipment): Standing {
  if (n.away) return { node: n.node, word: 'unknown', level: 'warn' }
  const d = n.devices.find(({ id, revision }) => id === x.id && revision === x.revision)
  return d ? standingOf(n.node, d) : { node: n.node, word: 'pending', level: 'warn' }
}

/** The page's own devices, and then those of the files. Nodes whose files have the same one share a row. */
export function rowsOf(stored: Equipment[], nodes: NodeAnswer[]): Row[] {
  const rows: Row[] = stored.map((x) => {
    const standings = nodes.filter((n) => !x.node || n.node === x.node).map((n) => standingAt(n, x))
    if (!standings.length) standings.push({ node: x.node ?? '', word: 'unknown', level: 'warn' })
    return { key: x.id, name: x.name, form: x.form, stored: x, standings }
  })
  const inFiles = new Map<string, Row>()
  for (const n of nodes) {
    for (const d of n.devices.filter(({ id }) => !id)) {
      const key = `${d.form}/${d.name}`
      const row = inFiles.get(key) ?? { key, name: d.name, form: d.form, standings: [] }
      row.standings.push(standingOf(n.node, d))
      inFiles.set(key, row)
    }
  }
  return [...rows, ...inFiles.values()]
}

/** The nodes that can test a device. A test that succeeds ends an operator's fault, so that node comes first. */
export function testPlaces(r: Row): Standing[] {
  const isFirst = (s: Standing) => Number(s.level === (s.test === 'text' ? 'bad' : 'good'))
  return r.standings.filter((s) => s.test).sort((a, b) => isFirst(b) - isFirst(a))
}
