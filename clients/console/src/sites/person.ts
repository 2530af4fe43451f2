import { i18n } from '../i18n'
import { inBook } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'
import { useSites } from './store'

/** A person's name, with their site unless it is ours. Names such as 值班员 (duty officer) recur at every site. */
export function nameWithSite(unit: Num, name = ''): string {
  const here = useSession().site?.number
  const site = Math.floor(unit / 10000) // a number is its site's plus four digits
  const person = name || useRecord().nameOf(unit)
  // The number of a person who is only in the address book names no site.
  if (!here || !site || site === here || inBook(unit)) return person
  return i18n.global.t('alerts.person_of', { person, site: useSites().nameOf(site) })
}
