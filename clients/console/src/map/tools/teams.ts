import type { Num } from '../../wire/types'
import type { Place } from '../geo'
import { way } from '../geo'

/** Somebody with a location. `ready`: they are online, and their location is recent. */
export interface Candidate { unit: Num; name: string; org: string; at: Place; time: number; ready: boolean }
/** People of one organisation who are together. The nearest comes first. */
export interface Team { name: string; metres: number; ready: boolean; people: Candidate[] }

/** People farther than this from their nearest colleague are on another job. */
const TOGETHER_M = 2000

/**
 * The nearest teams that are ready, and then the nearest that aren't: at most `most` of each. A person without an
 * organisation is a team.
 */
export function nearestTeams(people: Candidate[], to: Place, most: number): Team[] {
  const sorted = people
    .map((person) => ({ person, metres: way(to, person.at).metres }))
    .sort((a, b) => a.metres - b.metres)
  return [true, false].flatMap((ready) => {
    const teams: Team[] = []
    for (const { person, metres } of sorted.filter((x) => x.person.ready === ready)) {
      const own = person.org && teams.find(({ people: [first] }) =>
        first.org === person.org && way(first.at, person.at).metres <= TOGETHER_M)
      if (own) own.people.push(person)
      else if (teams.length < most) {
        teams.push({ name: person.org.split('/').at(-1) || person.name, metres, ready, people: [person] })
      }
    }
    return teams
  })
}
