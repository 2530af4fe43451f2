import { reachWords } from '../delivery/summary'
import { i18n } from '../i18n'
import { useSession } from '../session/store'
import type { RollCall, RollEntry } from '../wire/types'

/** Says why a person may not have heard an order, or nothing if this site can't tell. */
export function absence(order: RollCall, e: RollEntry): string {
  const ownSite = useSession().site?.number
  // Only a person's home site (their number without its last four digits) knows whether they were connected.
  // The order's delivery summary shows that site's answer.
  if (e.absent && e.net) return reachWords.value.order.unheard
  if (!e.absent || ownSite && Math.floor(e.unit / 10000) !== ownSite) return ''
  // A field terminal or a telephone on the hook may be online all the same.
  if (!order.site) return i18n.global.t('order.not_listening')
  // For another site's order, absent only means that the signal isn't known to have reached the person.
  return e.offline ? i18n.global.t('order.absent') : reachWords.value.order.unheard
}
