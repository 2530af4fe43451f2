import type { Num, TalkState } from '../wire/types'

// For each talk (a group or a call) the server reports the number of listeners, the seats known here, and
// the names of those who can't hear (`deaf`). Adding up these numbers would count a person in several talks
// twice, so seats are matched by their unit.

/** This desk. The server counts it as a listener only while its speech is connected. */
export interface Self { unit: Num; connected: boolean }

/**
 * The number of people who would hear us in one talk. The server's count (`hearing`) may include this desk,
 * and leaves out the present talker, whose name is `s.name`.
 */
export function othersIn(s: TalkState, self: Self): number {
  const mayBeSeated = !!s.more_seats || s.seats.some((x) => x.unit === self.unit)
  const selfCounted = s.talker !== self.unit && self.connected && mayBeSeated
  const otherTalkerHears = (!!s.talker || !!s.net) && s.talker !== self.unit && !s.deaf?.includes(s.name ?? '')
  return Math.max(0, s.hearing - Number(selfCounted) + Number(otherTalkerHears))
}

/** The unit of each seat that hears. A unit with two devices has two seats, and one of them may be deaf. */
function hearingUnits(s: TalkState): Num[] {
  const deaf = [...s.deaf ?? []]
  const hearing = s.seats.filter((seat) => {
    const at = deaf.indexOf(seat.name)
    if (at >= 0) deaf.splice(at, 1) // each entry stands for one seat
    return at < 0 && seat.unit
  })
  // The server counts a Mumble app only for a person who hears by nothing else.
  const units = hearing.filter((seat) => seat.via !== 'mumble').map((seat) => seat.unit ?? 0)
  return [...units, ...new Set(hearing.map((seat) => seat.unit ?? 0).filter((unit) => !units.includes(unit)))]
}

/**
 * Splits the listeners of one talk, or of patched talks, into known `units` and a number of `unidentified`
 * ones. Patched talks each report the whole patch's listeners, so their counts aren't added.
 */
function splitListeners(talks: TalkState[], self: Self) {
  const count = Math.min(...talks.map((s) => othersIn(s, self)))
  const seated = talks.map(hearingUnits)
  const units = new Set(seated.flat())
  let unidentified = count
  for (const unit of units) {
    const devices = Math.max(...seated.map((list) => list.filter((u) => u === unit).length))
    const includesThisDesk = unit === self.unit && self.connected // `count` already leaves this desk out
    unidentified -= includesThisDesk ? devices - 1 : devices
  }
  units.delete(self.unit)
  const paged = talks.some((s) => s.more_seats)
  return { count, units, unidentified: Math.max(0, unidentified), patch: talks[0].patch, paged }
}

/**
 * Counts the people who would hear us in any of the talks. Listeners without a seat here may be the same in several
 * talks, and then n is a lower bound. `widerPatches` are the patches that also have other groups.
 */
export function listenersOf(talks: TalkState[], self: Self, widerPatches: string[] = []): { n: number; exact: boolean } {
  // A room is one conversation: a patch, or a talk that isn't patched.
  const roomOf = (s: TalkState) => s.patch ?? s.talk
  const rooms = [...new Set(talks.map(roomOf))].map((room) => splitListeners(talks.filter((s) => roomOf(s) === room), self))
  if (rooms.length === 1) return { n: rooms[0].count, exact: true }
  const known = new Set(rooms.flatMap((r) => [...r.units])).size
  const withUnidentified = rooms.filter((r) => r.unidentified > 0)
  // A room's unidentified listeners add to all known units. But in a wider patch, or beyond the first page of
  // seats, they may be units that we know from another talk, so there they add only to the room's own units.
  const lowerBounds = withUnidentified.map((r) => {
    const mayBeKnown = r.paged || (!!r.patch && widerPatches.includes(r.patch))
    return (mayBeKnown ? r.units.size : known) + r.unidentified
  })
  const n = Math.max(known, ...lowerBounds)
  const upperBound = withUnidentified.reduce((sum, r) => sum + r.unidentified, known)
  return { n, exact: n === upperBound }
}
