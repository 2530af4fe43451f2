import type { Num, TalkState } from '../wire/types'

// For each talk (a group or a call) the server reports the number of listeners, the seats known here, and
// the names of those who can't hear (`deaf`). Adding up these numbers would count a person in several talks
// twice, so seats are matched by their unit.

/** This desk. The server counts it as a listener only while its speech is connected. */
export interface Self { unit: Num; connected: boolean }

/** The number of people who would hear us in one talk. The server's count differs: it leaves out the talker. */
export function othersIn(s: TalkState, self: Self): number {
  const selfCounted = s.talker !== self.unit && self.connected && s.seats.some((x) => x.unit === self.unit)
  const otherTalkerHears = !!s.talker && s.talker !== self.unit && !s.deaf?.includes(s.name ?? '')
  return Math.max(0, s.hearing - Number(selfCounted) + Number(otherTalkerHears))
}

/** The unit of each seat that hears. A unit with two devices has two seats, and one of them may be deaf. */
function hearingUnits(s: TalkState): Num[] {
  const deaf = [...s.deaf ?? []]
  return s.seats.flatMap((seat) => {
    const at = deaf.indexOf(seat.name)
    if (at >= 0) deaf.splice(at, 1)
    return at < 0 && seat.unit ? [seat.unit] : []
  })
}

/** Splits the listeners of one talk, or of patched talks, into known `units` and the number of the `rest`. */
function split(talks: TalkState[], self: Self) {
  const count = Math.min(...talks.map((s) => othersIn(s, self)))
  const seated = talks.map(hearingUnits)
  const units = new Set(seated.flat())
  let rest = count
  for (const unit of units) {
    const devices = Math.max(...seated.map((list) => list.filter((u) => u === unit).length))
    const includesThisDesk = unit === self.unit && self.connected // `count` already leaves this desk out
    rest -= includesThisDesk ? devices - 1 : devices
  }
  units.delete(self.unit)
  return { count, units, rest: Math.max(0, rest), patch: talks[0].patch }
}

/**
 * Counts the people who would hear us in any of the talks. Listeners without a seat here may be the same in several
 * talks, and then n is a lower bound. partly lists the patches that also have groups outside these talks.
 */
export function listenersOf(talks: TalkState[], self: Self, partly: string[] = []): { n: number; exact: boolean } {
  // A room is one conversation: a patch, or a talk that isn't patched.
  const roomOf = (s: TalkState) => s.patch ?? s.talk
  const rooms = [...new Set(talks.map(roomOf))].map((room) => split(talks.filter((s) => roomOf(s) === room), self))
  if (rooms.length === 1) return { n: rooms[0].count, exact: true }
  const known = new Set(rooms.flatMap((r) => [...r.units])).size
  const withUnknown = rooms.filter((r) => r.rest > 0)
  // The listeners of a patch's other groups may be units that we know from another talk.
  const lowerBounds = withUnknown.map((r) => (r.patch && partly.includes(r.patch) ? r.units.size : known) + r.rest)
  const n = Math.max(known, ...lowerBounds)
  const upperBound = withUnknown.reduce((sum, r) => sum + r.rest, known)
  return { n, exact: n === upperBound }
}
