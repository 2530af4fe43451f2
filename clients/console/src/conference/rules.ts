import type { Attendee, Conference, ID, Minute, Num, SeatInfo, VideoSource } from '../wire/types'

// The server decides who may speak and who leads. These rules mirror it for display only.

/** A stay lasts from an arrival to the next departure. */
export const isThere = (a: Attendee): boolean => { const last = a.stays[a.stays.length - 1]; return !!last && !last.left }
/**
 * Whether a person is muted. The later decision counts: `muted` for this person, or `quiet` for everybody.
 */
export function isSilent(c: Conference, a: Attendee): boolean {
  if (a.unit && a.unit === c.chair) return false
  return (c.quiet.at ?? 0) > (a.muted.at ?? 0) ? c.quiet.on : a.muted.on
}
/** The key of an attendee (Attendee.who): the unit's number, or "~name" for somebody without a unit. */
export const personOf = (unit: Num | undefined, name: string): string => (unit ? String(unit) : `~${name}`)
/** The chair and the user who opened the conference may lead it. Without a chair, any dispatcher may. */
export const mayLead = (c: Conference, unit: Num, user: string, dispatcher: boolean): boolean =>
  (!!c.chair && c.chair === unit) || c.by === user || (!c.chair && dispatcher)

export interface Person extends Attendee {
  there: boolean; silent: boolean; speaks: boolean; chair: boolean
  /** The keys of the dialled mobiles that this row stands for too. */
  mobiles?: string[]
}
/** Sorted for the chair: the chair, raised hands, other people present, then people who are absent. */
export function people(c: Conference, all: Attendee[], seats: SeatInfo[]): Person[] {
  const speaking = new Set(seats.filter((s) => s.speaks).map((s) => personOf(s.unit, s.name)))
  const list = all.map((a) => ({ ...a, there: isThere(a), silent: isSilent(c, a), speaks: speaking.has(a.who), chair: !!a.unit && a.unit === c.chair }))
  const rank = (p: Person) => {
    if (p.chair) return 0
    if (p.there && p.hand.on) return 1
    return p.there ? 2 : 3
  }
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
  const shownByChair = (s: VideoSource) => c.sources.includes(s.id)
  const sharedHere = (s: VideoSource) => s.groups?.includes(c.group) && ownerPresent(s)
  const visible = sources.filter((s) => s.online && (shownByChair(s) || sharedHere(s)))
  const rank = (s: VideoSource) => {
    if (s.kind === 'screen') return 0
    if (s.unit && s.unit === speaker) return 1
    return shownByChair(s) ? 2 : 3
  }
  return visible.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name)).slice(0, 9)
}

/** Chooses the large picture: the pinned one if it still exists, else the first. */
export function stage(shots: VideoSource[], pinned: ID): { large?: VideoSource; small: VideoSource[] } {
  const large = shots.find((s) => s.id === pinned) ?? shots[0]
  return { large, small: shots.filter((s) => s !== large) }
}
