import { i18n } from '../i18n'
import { isAwayFrom, siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'
import { useSites } from './store'

/** Whether a person belongs to another site. The number of somebody only in the address book names none. */
export function isElsewhere(unit: Num): boolean { return isAwayFrom(useSession().site?.number, unit) }

/** A person's name, with their site unless it is ours. Names such as 值班员 (duty officer) recur at every site. */
export function nameWithSite(unit: Num, name = ''): string {
  const person = name || useRecord().nameOf(unit)
  return isElsewhere(unit)
    ? i18n.global.t('alerts.person_of', { person, site: useSites().nameOf(siteOf(unit)) })
    : person
}

/** Names a user of the site that has this number. The same log-in means another person at each site. */
export const userBeside = (number: Num, user = ''): string =>
  (isElsewhere(number) && user !== 'system' && !user.startsWith('@')
    ? useRecord().userAt(siteOf(number), user)
    : useRecord().personOf(user))

/** A number's name. If another site hasn't told it, that site's name goes before the number. */
export function nameOrSite(number: Num): string {
  const name = useRecord().nameOf(number)
  return name === String(number) ? nameWithSite(number) : name
}
