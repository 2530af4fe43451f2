import { put } from '../wire/http'
import type { Contact, Num } from '../wire/types'
import { usePeople } from './store'

/** A contact as shown in a form, with all telephone numbers in one field. */
export interface ContactFields { mobiles: string; duty: string; division: string; deputy?: Num; superior?: Num }

export function fieldsOf(c: Contact | undefined): ContactFields {
  return { mobiles: c?.mobiles.join('、') ?? '', duty: c?.duty ?? '', division: c?.division ?? '', deputy: c?.deputy, superior: c?.superior }
}

/** Saves a unit's contact details if they have changed. The server parses the numbers. */
export async function saveContact(unit: Num, now: ContactFields): Promise<void> {
  const { contacts } = usePeople()
  const old = contacts.get(unit)
  const was = fieldsOf(old)
  if (Object.entries(was).every(([name, value]) => now[name as keyof ContactFields] === value)) return
  const saved = await put<Contact>(`/contacts/${unit}`, {
    ...now, unit, mobiles: now.mobiles ? [now.mobiles] : [], deputy: now.deputy ?? 0, superior: now.superior ?? 0, revision: old?.revision ?? 0,
  })
  // A reply without a revision means that the server keeps no contact for this unit.
  if (saved.revision) contacts.set(unit, saved); else contacts.delete(unit)
}
