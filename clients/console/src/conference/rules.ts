import type { Attendee, Conference, ID, Minute, Num, SeatInfo, VideoSource } from '../wire/types'

// The server decides who may speak and who leads. These rules mirror it for display only.

export const isThere = (a: Attendee): boolean => { const last = a.stays[a.stays.length - 1]; return !!last && !last.left }
/** The most recent decision counts, whether it was about this person or about everybody. */
export function isSilent(c: Conference, a: Attendee): boolean {
  if (a.unit && a.unit === c.chair) return false
  return (c.quiet.at ?? 0) > (a.muted.at ?? 0) ? c.quiet.on : a.muted.on
}
/** The key of an attendee (Attendee.who): the unit's number, or "~name" for somebody without a unit. */
export const personOf = (unit: Num | undefined, name: string): string => (unit ? String(unit) : `~${name}`)
export const mayLead = (c: Conference, unit: Num, user: string, dispatcher: boolean): boolean =>
  (!!c.chair && c.chair === unit) || c.by === user || (!c.chair && dispatcher)

export interface Person extends Attendee { there: boolean; silent: boolean; speaks: boolean; chair: boolean }
/** Sorted for the chair: the chair, raised hands, other people present, then people who are absent. */
export function people(c: Conference, all: Attendee[], seats: SeatInfo[]): Person[] {
  const speaking = new Set(seats.filter((s) => s.speaks).map((s) => personOf(s.unit, s.name)))
  const list = all.map((a) => ({ ...a, there: isThere(a), silent: isSilent(c, a), speaks: speaking.has(a.who), chair: !!a.unit && a.unit === c.chair }))
  const rank = (p: Person) => (p.chair ? 0 : p.there && p.hand.on ? 1 : p.there ? 2 : 3)
  const came = (p: Person) => p.stays[p.stays.length - 1]?.came ?? p.called ?? 0
  return list.sort((a, b) => rank(a) - rank(b) || came(a) - came(b) || a.who.localeCompare(b.who))
}

export interface Line { at: number; kind: string; who: string; text?: string; by?: string }
/** The minutes, with arrivals and departures, in order of time. */
export function story(minutes: Minute[], all: Attendee[]): Line[] {
  const opposite: Record<string, string> = { lock: 'unlock', quiet: 'unquiet', mute: 'unmute', remove: 'unremove', show: 'unshow', away: 'unaway' }
  const lines: Line[] = minutes.map((m) => ({
    at: m.at, kind: !m.on && opposite[m.kind] ? opposite[m.kind] : m.kind, who: m.who ?? '', text: m.text, by: m.by,
  }))
  for (const a of all) for (const s of a.stays) {
    lines.push({ at: s.came, kind: 'came', who: a.who })
    if (s.left) lines.push({ at: s.left, kind: 'went', who: a.who })
  }
  return lines.sort((a, b) => a.at - b.at)
}

/**
 * At most 9 pictures: shared screens, the speaker, what the chair shows, then the others. A console's picture
 * is shown only while its person takes part.
 */
export function pictures(c: Conference, sources: VideoSource[], there: Num[], speaker: Num): VideoSource[] {
  const ownerPresent = (s: VideoSource) => (s.kind !== 'console' && s.kind !== 'screen') || (!!s.unit && there.includes(s.unit))
  const visible = sources.filter((s) => s.online && (c.sources.includes(s.id) || (s.groups?.includes(c.group) && ownerPresent(s))))
  const rank = (s: VideoSource) => (s.kind === 'screen' ? 0 : s.unit && s.unit === speaker ? 1 : c.sources.includes(s.id) ? 2 : 3)
  return visible.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name)).slice(0, 9)
}

/** Chooses the large picture: the pinned one if it still exists, else the first. */
export function stage(shots: VideoSource[], pinned: ID): { large?: VideoSource; small: VideoSource[] } {
  const large = shots.find((s) => s.id === pinned) ?? shots[0]
  return { large, small: shots.filter((s) => s !== large) }
}
