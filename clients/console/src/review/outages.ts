import type { TimelineSpell } from '../wire/types'

/** One site's link to a neighbour, its power or its server, with the times in which something was lacking. */
export interface Outage {
  name: string; to?: string; server: boolean; spells: TimelineSpell[]; total: number; cutOff: number
}

/** Sums the spells up. Both ends of a link may list it, each as it saw it. The longest cut comes first. */
export function outagesOf(spells: TimelineSpell[]): Outage[] {
  const byLink = new Map<string, Outage>()
  for (const s of spells) {
    const server = s.what === 'server_down'
    const key = `${s.site} ${server} ${s.to ?? ''}`
    const outage = byLink.get(key) ?? { name: s.name, to: s.to, server, spells: [], total: 0, cutOff: 0 }
    outage.spells.push(s)
    outage.total += s.until - s.from
    if (s.what === 'cut_off' || server) outage.cutOff += s.until - s.from
    byLink.set(key, outage)
  }
  return [...byLink.values()].sort((a, b) => b.cutOff - a.cutOff || b.total - a.total)
}
