import type { Notice, WarningPart, WarningText } from '../wire/types'
import type { Shapes } from './shapes'

// A notice's `cause` says why it has ended. watched: a site below distributes it, and only shows it to us.
// orphan: it updates or cancels a warning that we never got. elsewhere: it concerns nobody here.

/** Whether a notice announces a danger, unlike an all-clear or a call list. */
export const warns = (n: Notice): boolean => ['alert', 'update', 'extension'].includes(n.kind)

/** Whether this site can update, extend or cancel a notice. That remains possible after a stop or an expiry. */
export const changeable = (n: Notice): boolean => warns(n) && !n.watched && !n.replaced_by && n.cause !== 'test'

export const partsOf = (n: Notice): WarningPart[] => (warns(n) ? n.warning?.parts ?? [] : [])

/** A part's Chinese text, or else its first. */
export const textOf = (p: WarningPart | undefined): WarningText =>
  p?.texts?.find((t) => t.language?.startsWith('zh')) ?? p?.texts?.[0] ?? {}

/** When a part is over, or 0 if it lasts until it is cancelled. */
export const endOfPart = (p: WarningPart): number =>
  Math.max(...[p.period.expires, p.period.event_ends].map((t) => (t ? Date.parse(t) : 0)))

/** When the last part is over, or 0 if the warning lasts until it is cancelled. */
export function endOf(n: Notice): number {
  const ends = partsOf(n).filter((p) => !p.all_clear).map(endOfPart)
  return ends.includes(0) ? 0 : Math.max(0, ...ends)
}

export function areaOf(n: Notice): Shapes & { divisions: string[] } {
  const zones = partsOf(n).flatMap((p) => p.area ?? [])
  return {
    divisions: [...new Set(zones.flatMap((z) => z.divisions ?? []))], polygons: zones.flatMap((z) => z.polygons ?? []),
    circles: zones.flatMap((z) => z.circles ?? []),
  }
}

/** What a dispatcher must know about a notice besides its text, as keys under warnings.flag. */
export function flagsOf(n: Notice): string[] {
  const area = areaOf(n)
  const areaEmpty = !area.divisions.length && !area.polygons.length && !area.circles.length
  const flags = {
    returned: n.source === 'returned' && warns(n) && !n.cause,
    orphan_cancel: n.orphan && n.kind === 'cancel',
    orphan_update: n.orphan && n.kind !== 'cancel',
    no_area: warns(n) && !n.watched && !n.audience.named_only && areaEmpty,
    elsewhere: n.elsewhere && warns(n),
    watched: n.watched,
    confidential: n.warning && n.warning.scope !== 'public',
  }
  return Object.entries(flags).filter(([, is]) => is).map(([flag]) => flag)
}
