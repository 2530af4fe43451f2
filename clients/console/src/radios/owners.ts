import { i18n } from '../i18n'
import { usePeople } from '../people/store'
import { useRecord } from '../record/store'
import { ask } from '../ui/ask'
import { get, put } from '../wire/http'
import type { Contact, Num } from '../wire/types'
import { isRadio, keyOf, partsOf } from './number'

const { t } = i18n.global

/** A radio with its owner's name, which the address book tells unless the call does. */
export function radioName(digits: string, owner = ''): string {
  const { byRadio } = usePeople()
  const unit = byRadio.get(keyOf(digits)) ?? byRadio.get(keyOf(partsOf(digits).number))
  const who = owner || useRecord().nameOf(unit)
  return who ? t('radios.of', { who, radio: digits }) : t('radios.one', { radio: digits })
}

/** A logged caller, "张三 <PDT:7012345>" or the digits alone, in the words for a radio. Other callers stay as they are. */
export function callerName(from: string): string {
  const [, name = '', digits = from] = /^(.*)<([^<>]*)>$/.exec(from) ?? []
  return isRadio(digits) ? radioName(digits, name.trim()) : from
}

/** Asks before radios are taken from other people. It is true at once if they are free. */
export async function mayTake(radios: string[], unit: Num): Promise<boolean> {
  const people = usePeople()
  await people.load()
  const taken = radios.flatMap((radio) => {
    const owner = people.byRadio.get(keyOf(radio))
    return owner && owner !== unit ? [t('radios.taken_from', { radio, who: useRecord().nameOf(owner) })] : []
  })
  return !taken.length || ask(taken.join('\n'), t('radios.take'))
}

/** Adds a radio to a person's. The entry is read anew, since saving replaces all of it. */
export async function giveRadio(radio: string, unit: Num): Promise<void> {
  const old = await get<Contact>(`/contacts/${unit}`)
  usePeople().contacts.set(unit, await put<Contact>(`/contacts/${unit}`, { ...old, unit, radios: [...old.radios ?? [], radio] }))
}
