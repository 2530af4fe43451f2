import { i18n } from '../i18n'
import { useMessages } from '../messages/store'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { explain } from '../ui/fault'
import { toast } from '../ui/toast'
import { go } from '../ui/view'
import { get, WireError } from '../wire/http'
import type { Edits, Num } from '../wire/types'

/**
 * A subtree's group has no members for an order's list. If that is why an order was refused, it goes to the sites'
 * desks as a message, which each must sign. Any other refusal is thrown again.
 */
export async function orderSitesInstead(refusal: unknown, groups: Num[], words: string): Promise<void> {
  if (!(refusal instanceof WireError) || refusal.reason !== 'nobody_there') throw refusal
  const edits = await get<Edits>('/groups/edits').catch(() => undefined)
  if (!groups.some((group) => edits?.shared?.some((x) => x.group === group))) throw refusal
  const [messages, text] = [useMessages(), i18n.global.t('order.as_message', { words })]
  messages.send({ to: groups, text, attachments: [], precedence: 'flash', lifetime: 0, sign: true })
  messages.open(groups[0])
  go('messages')
  toast(i18n.global.t('order.to_sites'), 'warn')
}

/** Explains a refused order. Only a group that other sites have may have members whom this site doesn't know. */
export function explainOrder(refusal: unknown, groups: Num[]): string {
  const isOnlyOurs = (n: Num) => siteOf(n) === useSession().site?.number && !useRecord().shared.get(n)?.length
  const isEmpty = refusal instanceof WireError && refusal.reason === 'nobody_there' && groups.every(isOnlyOurs)
  return isEmpty ? i18n.global.t('order.empty') : explain(refusal)
}
