import type { Level } from '../ui/level'
import type { NodeState } from '../wire/types'

/** none: a single node, so no redundancy. two: only two nodes. one_left: one more failure loses the majority. */
export type Verdict = 'none' | 'two' | 'no_majority' | 'one_left' | 'some_ill' | 'all_well'

const unhealthy = (n: NodeState) => !['serving', 'draining', 'joining', 'removed'].includes(n.state)
const notRemoved = (list: NodeState[]) => list.filter((n) => n.state !== 'removed')

/** The overall state of a site's nodes: the first condition that applies. `n` of `all` voters are available. */
export function verdict(list: NodeState[]): { id: Verdict; n: number; all: number; level: Level } {
  const members = notRemoved(list)
  const voters = members.filter((n) => n.role === 'voter' || n.role === undefined)
  // An isolated voter can't confirm anything, even if it is reachable.
  const available = voters.filter((n) => n.reachable && n.state !== 'island' && n.state !== 'faulty')
  const majority = Math.floor(voters.length / 2) + 1
  const result = (id: Verdict, level: Level) => ({ id, level, n: available.length, all: voters.length })
  if (members.length <= 1) return result('none', 'warn')
  if (available.length < majority) return result('no_majority', 'bad')
  if (members.length === 2) return result('two', 'warn')
  if (voters.length > 1 && available.length === majority && available.length < voters.length) return result('one_left', 'bad')
  if (members.some(unhealthy)) return result('some_ill', 'warn')
  return result('all_well', 'good')
}

export function level(n: NodeState): Level {
  switch (n.state) {
    case 'serving': return 'good'
    case 'behind': case 'joining': case 'draining': case 'island': return 'warn'
    case 'removed': return 'dim'
    default: return 'bad'
  }
}

/** Why a node is a learner, recognised from the server's English text. */
export function why(n: NodeState): 'even' | 'drained' | 'spare' | 'catching' | '' {
  const w = n.why ?? ''
  if (n.role !== 'learner' || !w) return ''
  if (w.includes('even number')) return 'even'
  if (w.includes('drained')) return 'drained'
  if (w.includes('spare')) return 'spare'
  return w.includes('catching up') ? 'catching' : ''
}

/** Free disk space in percent. */
export const diskPart = (n: NodeState): number | undefined => (n.status?.disk_total ? Math.round((100 * n.status.disk_free) / n.status.disk_total) : undefined)
