import { i18n } from '../i18n'
import { useMessages } from '../messages/store'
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
