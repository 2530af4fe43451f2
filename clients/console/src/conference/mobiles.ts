import type { Attendee, Num } from '../wire/types'
import type { Person } from './rules'

// The server lists a dialled mobile as an attendee of its own, "~" and its digits. The address book tells whose it is.

type OwnerOf = (digits: string) => { number: Num; name: string } | undefined

/** Only a number that the conference has dialled has an owner, since a caller's number may be forged. */
export const isDialled = (a: Attendee): boolean => !a.unit && !!a.called
const owner = (a: Attendee, ownerOf: OwnerOf) => (isDialled(a) ? ownerOf(a.who.slice(1)) : undefined)

export const named = (a: Attendee, ownerOf: OwnerOf): Attendee => ({ ...a, name: owner(a, ownerOf)?.name ?? a.name })

/** Gives each person one row. Somebody who is present twice keeps both, so that the chair can mute each line. */
export function oneRowEach(list: Person[], ownerOf: OwnerOf): Person[] {
  const rows = new Map(list.map((p) => [p.who, p]))
  for (const mobile of list) {
    const unit = owner(mobile, ownerOf)?.number
    const person = unit && rows.get(String(unit))
    if (!person) continue
    if (mobile.there) {
      if (!person.there) rows.delete(person.who)
      continue
    }
    rows.delete(mobile.who)
    const { stays, removed } = mobile.stays.length && !person.stays.length ? mobile : person
    rows.set(person.who, { ...person, stays, removed, mobiles: [...(person.mobiles ?? []), mobile.who] })
  }
  return [...rows.values()]
}
