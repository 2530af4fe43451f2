import type { Level } from '../ui/level'
import { traitsOf } from '../wire/kinds'
import type { GatewayState } from '../wire/types'

/** A gateway that works but reports a fault is a warning. An untried or idle gateway is dim. */
export function level(g: Pick<GatewayState, 'up'> & Partial<GatewayState>): Level {
  if (!g.up) return 'bad'
  if (g.fault) return 'warn'
  if (g.idle) return 'dim'
  return traitsOf(g.kind).unprobed && !g.facts?.some((f) => f.name === 'sent') ? 'dim' : 'good'
}

/** Received items that couldn't be used, by reason, the most frequent first. */
export function bad(g: Pick<GatewayState, 'bad'>): { reason: string; n: number }[] {
  return Object.entries(g.bad ?? {}).map(([reason, n]) => ({ reason, n })).filter((b) => b.n > 0).sort((a, b) => b.n - a.n)
}

/** Gateways with problems first, then by name, so that the order is stable. */
export function ordered(list: GatewayState[]): GatewayState[] {
  const rank = { bad: 0, warn: 1, good: 2, dim: 3 }
  return [...list].sort((a, b) => rank[level(a)] - rank[level(b)] || a.name.localeCompare(b.name) || a.node.localeCompare(b.node))
}
