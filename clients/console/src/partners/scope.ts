import type { Disclosure, DisclosedKind, DisclosureScope, Num, PartnerInfo } from '../wire/types'

/** The kinds that a dispatcher ticks. Speech is a right in the groups, as writing is. */
export const kinds = ['incident', 'locations', 'alerts', 'annotations', 'warnings', 'messages'] as const

/** What a kind lacks before it can be disclosed, as the end of a text's key. */
export function lacks(kind: DisclosedKind, s: Pick<DisclosureScope, 'incident' | 'groups' | 'area'>): string {
  if (kind === 'incident') return s.incident ? '' : 'incident'
  if (kind === 'annotations') return s.area?.length ? '' : 'area'
  if (kind === 'messages' || kind === 'speech') return s.groups?.length ? '' : 'group'
  return kind === 'warnings' || s.incident || s.groups?.length || s.area?.length ? '' : 'any'
}

export function stageOf(d: Disclosure, now: number): 'waits' | 'in_force' | 'withdrawn' | 'ended' {
  if (d.ended_by) return 'withdrawn'
  if (d.ended || d.until <= now) return 'ended'
  return d.approved ? 'in_force' : 'waits'
}

/** The names of the partners that read some groups, by whether a message gets to them now. */
export interface Readers { reached: string[]; cutOff: string[]; outsideExercise: string[] }

export function readersOf(
  partners: PartnerInfo[], disclosures: Disclosure[], to: { groups: Num[]; marked: boolean; now: number },
): Readers {
  const readers: Readers = { reached: [], cutOff: [], outsideExercise: [] }
  for (const p of partners) {
    const reading = disclosures.filter((d) => d.partner === p.id && stageOf(d, to.now) === 'in_force'
      && d.kinds.includes('messages') && d.groups?.some((n) => to.groups.includes(n)))
    if (!reading.length) continue
    if (to.marked && !reading.some((d) => d.exercises)) readers.outsideExercise.push(p.name)
    else readers[p.link && !p.link.up ? 'cutOff' : 'reached'].push(p.name)
  }
  return readers
}
