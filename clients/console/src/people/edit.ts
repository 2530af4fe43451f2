import { put } from '../wire/http'
import type { Contact, Num } from '../wire/types'
import { usePeople } from './store'

/** A contact as shown in a form, with all telephone numbers in one field, and all radios in another. */
export interface ContactFields { mobiles: string; radios: string; duty: string; division: string; deputy?: Num; superior?: Num }

export function fieldsOf(c: Contact | undefined): ContactFields {
  return {
    mobiles: c?.mobiles.join('、') ?? '', radios: c?.radios?.join('、') ?? '', duty: c?.duty ?? '',
    division: c?.division ?? '', deputy: c?.deputy, superior: c?.superior,
  }
}

/** Saves a unit's contact details if they have changed. The server parses the numbers. */
export async function saveContact(unit: Num, now: ContactFields): Promise<void> {
  const { contacts } = usePeople()
  const old = contacts.get(unit)
  const was = fieldsOf(old)
  if (Object.entries(was).every(([name, value]) => now[name as keyof ContactFields] === value)) return
  const saved = await put<Contact>(`/contacts/${unit}`, {
    ...now, unit, mobiles: now.mobiles ? [now.mobiles] : [], deputy: now.deputy ?? 0, superior: now.superior ?? 0, revision: old?.revision ?? 0,
    radios: now.radios === was.radios ? undefined : [now.radios].filter(Boolean), // the server keeps them if they are omitted
  })
  // A reply without a revision means that the server keeps no contact for this unit.
  if (saved.revision) contacts.set(unit, saved); else contacts.delete(unit)
}
