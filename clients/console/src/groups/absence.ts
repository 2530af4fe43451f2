import { reachWords } from '../delivery/summary'
import { i18n } from '../i18n'
import { siteOf } from '../record/find'
import { useSession } from '../session/store'
import type { RollCall, RollEntry } from '../wire/types'

/** Says why a person may not have heard an order, or nothing if this site can't tell. */
export function absence(order: RollCall, e: RollEntry): string {
  const ownSite = useSession().site?.number
  if (!e.absent) return ''
  if (e.how === 'voided') return reachWords.value.order.voided
  const isRadioNet = !!e.net
  if (isRadioNet) return reachWords.value.order.unheard
  // Only a person's home site knows whether they were connected. The order's delivery summary shows its
  // answer.
  const homeSite = siteOf(e.unit)
  if (ownSite && homeSite !== ownSite) return ''
  const givenHere = !order.site
  // Say "not listening", not "offline": a field terminal or a telephone on the hook may well be online.
  if (givenHere) return i18n.global.t('order.not_listening')
  // For another site's order, absent only means that the signal isn't known to have reached the person.
  return e.offline ? i18n.global.t('order.absent') : reachWords.value.order.unheard
}
