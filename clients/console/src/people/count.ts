import { i18n } from '../i18n'
import { isAwayFrom } from '../record/find'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'

/** Says how many of some people are online. Those at other sites are counted apart, since only their site knows. */
export function onlineCount(key: string, units: Num[], isOnline: (unit: Num) => boolean): string {
  const { t } = i18n.global
  const site = useSession().site?.number
  const here = units.filter((unit) => !isAwayFrom(site, unit) || isOnline(unit))
  const count = t(key, { n: useLink().up ? here.filter(isOnline).length : '?', all: here.length })
  if (here.length === units.length) return count
  const elsewhere = t('people.count_elsewhere', { n: units.length - here.length })
  return here.length ? `${count} · ${elsewhere}` : elsewhere
}
