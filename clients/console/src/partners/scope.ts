import type { Disclosure, DisclosedKind, DisclosureScope } from '../wire/types'

/** The kinds that a dispatcher ticks. Speech comes with a joint group. */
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
