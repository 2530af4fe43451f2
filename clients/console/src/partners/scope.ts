import { i18n } from '../i18n'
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

export const kindsInWords = (d: Disclosure): string =>
  d.kinds.map((k) => i18n.global.t(`partners.kind.${k}`)).join('、')

export function stageOf(d: Disclosure, now: number): 'waits' | 'in_force' | 'withdrawn' | 'ended' {
  if (d.ended_by) return 'withdrawn'
  if (d.ended || d.until <= now) return 'ended'
  return d.approved ? 'in_force' : 'waits'
}

/** Whether a disclosure ends within a quarter of an hour, and no later one has its kinds and groups. */
export function endsSoon(d: Disclosure, all: Disclosure[], now: number): boolean {
  const renews = (other: Disclosure) => other.until > d.until && stageOf(other, now) === 'in_force'
    && d.kinds.every((k) => other.kinds.includes(k)) && (d.groups ?? []).every((n) => other.groups?.includes(n))
  return stageOf(d, now) === 'in_force' && d.until - now < 15 * 60e3 && !all.some(renews)
}

export const isOffline = (p: PartnerInfo): boolean => !!p.away || (!!p.link && !p.link.up)

/** The names of the partners that read some groups, by whether a message gets to them now. */
export interface Readers { reached: string[]; cutOff: string[]; outsideExercise: string[] }

export function readersOf(
  partners: PartnerInfo[], disclosures: Disclosure[],
  to: { groups: Num[]; marked: boolean; now: number; kind?: DisclosedKind },
): Readers {
  const readers: Readers = { reached: [], cutOff: [], outsideExercise: [] }
  for (const p of partners) {
    const reading = disclosures.filter((d) => d.partner === p.id && stageOf(d, to.now) === 'in_force'
      && d.kinds.includes(to.kind ?? 'messages') && d.groups?.some((n) => to.groups.includes(n)))
    const isMember = p.added?.some((n) => to.groups.includes(n))
    if (!reading.length && !isMember) continue
    if (to.marked && !isMember && !reading.some((d) => d.exercises)) readers.outsideExercise.push(p.name)
    else readers[isOffline(p) ? 'cutOff' : 'reached'].push(p.name)
  }
  return readers
}
