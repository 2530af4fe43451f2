import type { Level } from '../ui/level'
import { precedences } from '../ui/precedences'
import type { CarriageInfo, Group, SiteLink, SiteState, ThinLine } from '../wire/types'
import { isCutOff } from './reach'

/** Whether every server that answers for a site goes on alone. */
export function lacksQuorum(s: SiteState): boolean {
  const connected = s.links.filter((l) => l.ready && l.frames && !l.down)
  return connected.length > 0 && connected.every((l) => l.alone)
}

/** A lost connection (通信中断) is only a warning, unless something urgent waits for the site. */
export function level(s: SiteState): Level {
  if (s.state === 'expelled') return 'dim'
  // Rivals are incarnations that run at the same time.
  const doubtful = s.rivals?.length || s.our_rivals?.length || lacksQuorum(s)
  if (s.state === 'reachable' || s.state === 'forwarded') return doubtful || s.stalled || isThin(s) ? 'warn' : 'good'
  if (s.state === 'one_way') return urgent(s) || s.links.some((l) => l.trouble) ? 'warn' : 'good'
  return isLost(s) || (isCutOff(s) && urgent(s)) ? 'bad' : 'warn'
}

/** Whether a site answers, but only by thin links. */
export const isThin = (s: SiteState): boolean => s.state === 'reachable' && !!s.thin

/** What waits for a site, by precedence. On thin links these are the rows of the line, which the page shows too. */
export function backlog(s: SiteState, line?: ThinLine): number[] {
  if (s.thin && line && !line.more) {
    const items = line.items.filter((x) => (x.sites ?? [x.site]).includes(s.site))
    return precedences.map((p) => items.filter((x) => x.precedence === p).length)
  }
  // A node may not have queued all that the record holds. The rest counts as routine.
  const rest = Math.max(0, s.queue.reduce((n, q) => n - q.count, s.waiting))
  return precedences.map((p, i) => (s.queue[i]?.count ?? 0) + (p === 'routine' ? rest : 0))
}

/** 失联: a person has declared the site lost, and it wasn't heard since. */
export const isLost = (s: SiteState): boolean => s.state === 'cut_off' && !!s.lost && !s.lost.heard

/** The number of waiting items of flash precedence and above. `queue` is indexed by precedence. */
export function urgent(s: SiteState): number {
  return (s.queue[0]?.count ?? 0) + (s.queue[1]?.count ?? 0)
}

/** The state of a bearer. It is opening until the other site has answered. */
export function bearing(l: SiteLink): 'up' | 'down' | 'opening' {
  if (l.down) return 'down'
  return l.ready ? 'up' : 'opening'
}

/** A data rate in decimal units, as printed on modems. */
export function rate(bits: number): string {
  const units = ['bit/s', 'kbit/s', 'Mbit/s', 'Gbit/s']
  let i = 0
  while (bits >= 1000 && i < units.length - 1) { bits /= 1000; i++ }
  return `${bits >= 100 || Number.isInteger(bits) ? Math.round(bits) : bits.toFixed(1)} ${units[i]}`
}

/** The queue of a bearer, most urgent first. */
export function queued(l: SiteLink): { precedence: number; count: number; octets: number; drain: number }[] {
  return l.queue.map((q, precedence) => ({ precedence, count: q.count, octets: q.octets, drain: q.drain_ms ?? 0 })).filter((q) => q.count || q.octets)
}

/** A division's code (GB/T 2260) without the trailing zeros that mean "all of it": 510100 becomes 5101. */
function significantDigits(code: string): string {
  if (code.length === 12 && code.endsWith('000')) return code.slice(0, 9)
  if (code.length !== 6) return code
  if (code.endsWith('0000')) return code.slice(0, 2)
  return code.endsWith('00') ? code.slice(0, 4) : code
}
/** The parent site: the named one, else the nearest whose division contains this one. */
function parentOf(s: SiteState, list: SiteState[]): number | undefined {
  if (s.parent) return s.parent
  if (!s.code) return undefined
  const ownDigits = significantDigits(s.code)
  const ancestors = list.filter((x) => x.code && x.state !== 'expelled'
    && significantDigits(x.code).length < ownDigits.length && ownDigits.startsWith(significantDigits(x.code)))
  return ancestors.sort((a, b) => significantDigits(b.code!).length - significantDigits(a.code!).length || a.site - b.site)[0]?.site
}

/** A site, and its depth in the tree. */
export interface Leaf { site: SiteState; depth: number }

/** The sites as a tree, by code and number, expelled ones last. Each appears exactly once. */
export function tree(list: SiteState[]): Leaf[] {
  // Compared as text: sites with a division code, then those without, then expelled ones.
  const sortKey = (s: SiteState) => {
    if (s.state === 'expelled') return '2'
    return s.code ? '0' + s.code : '1'
  }
  const order = (a: SiteState, b: SiteState) => {
    if (sortKey(a) === sortKey(b)) return a.site - b.site
    return sortKey(a) < sortKey(b) ? -1 : 1
  }
  const parents = new Map(list.map((s) => [s.site, parentOf(s, list)]))
  const known = new Map(list.map((s) => [s.site, s]))
  const out: Leaf[] = []
  const done = new Set<number>()
  const add = (s: SiteState, depth: number) => {
    if (done.has(s.site)) return
    done.add(s.site)
    out.push({ site: s, depth })
    for (const c of list.filter((x) => parents.get(x.site) === s.site).sort(order)) add(c, depth + 1)
  }
  for (const s of list.filter((x) => !parents.get(x.site) || !known.has(parents.get(x.site)!)).sort(order)) add(s, 0)
  for (const s of [...list].sort(order)) add(s, 0) // sites whose parents form a circle
  return out
}

/** The fields in which two definitions of a group differ. */
export function changed(from: Group, to: Group): (keyof Group)[] {
  const fields: (keyof Group)[] = ['name', 'kind', 'priority', 'precedence', 'talk_limit', 'open', 'ends']
  return fields.filter((f) => (from[f] || undefined) !== (to[f] || undefined))
}

export type CarriageWord =
  | 'arrived' | 'unseen' | 'expired' | 'evicted' | 'refused' | 'not_enrolled'
  | 'taken' | 'passed' | 'sending' | 'written' | 'planned' | 'held' | 'needs_fast'

/** A message's progress towards a site, as one word. */
export function carried(c: Pick<CarriageInfo, 'site' | 'state'> & Partial<CarriageInfo>): CarriageWord {
  // Only bursts have these states: see journal/heard.ts.
  if (c.state === 'live' || c.state === 'late' || c.state === 'thin' || c.state === 'gone') return 'arrived'
  if (c.state === 'unshown') return 'unseen'
  if (c.state !== 'waiting') return c.state
  // `handed` is the neighbour that has taken the message: the site itself, or one that forwards it.
  if (c.handed === c.site) return 'taken'
  if (c.handed) return 'passed'
  // 'written': the link gives no receipts. 'planned': the link isn't up yet. 'held': there is no route.
  if (c.hops?.some((h) => h.up)) return c.hops.every((h) => !h.arrives) ? 'written' : 'sending'
  if (c.needs_fast) return 'needs_fast'
  return c.hops?.length ? 'planned' : 'held'
}

export const carriageLevel: Record<CarriageWord, Level> = {
  arrived: 'good', unseen: 'warn', expired: 'bad', evicted: 'bad', refused: 'bad', not_enrolled: 'bad',
  taken: 'dim', passed: 'dim', sending: 'dim', written: 'dim', planned: 'warn', held: 'warn', needs_fast: 'warn',
}
