import { i18n } from '../i18n'
import { inBook } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'
import { useSites } from './store'

/** A person's name, with their site unless it is ours. Every site has a 值班员. */
export function nameWithSite(unit: Num, name = ''): string {
  const [here, site, person] = [useSession().site?.number, Math.floor(unit / 10000), name || useRecord().nameOf(unit)]
  if (!here || !site || site === here || inBook(unit)) return person
  return i18n.global.t('alerts.person_of', { person, site: useSites().nameOf(site) })
}
