import { reachWords } from '../delivery/summary'
import { i18n } from '../i18n'
import { useSession } from '../session/store'
import type { RollCall, RollEntry } from '../wire/types'

/** Says why a person may not have heard an order, or nothing if this site can't tell. */
export function absence(order: RollCall, e: RollEntry): string {
  const here = useSession().site?.number
  // Only their own site knows who was connected. The order's delivery shows its answer.
  if (!e.absent || here && Math.floor(e.unit / 10000) !== here) return ''
  // A field terminal or a telephone on the hook may be online all the same.
  if (!order.site) return i18n.global.t('order.not_listening')
  // For another site's order, absent only means that the signal isn't known to have reached the person.
  return e.offline ? i18n.global.t('order.absent') : reachWords.value.order.unheard
}
