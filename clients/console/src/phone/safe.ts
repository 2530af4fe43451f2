import { WireError, all, post } from '../wire/http'
import type { Alert, ID, Message, NamedMatter } from '../wire/types'
import { useFeed } from './feed'
import type { Item } from './outbox/item'
import { en, zh } from './phone_texts'

/** How far "I am safe" has come. written: as a plain text. noted: the matter has it. */
export type Safety = 'unsent' | 'written' | 'noted'

export const isSafeText = (m: Message): boolean => [zh, en].some((w) => m.text === w.alarm.safe)

/** `own` has the user's messages. A later press of the key takes back what was said before. */
export function safetyOf(items: Item[], alert?: Alert, matter?: NamedMatter, own: Message[] = []): Safety | undefined {
  if (items.some((i) => i.task.kind === 'safe' && i.state !== 'refused')) return 'unsent'
  if (!alert || items.some((i) => i.task.kind === 'alert')) return undefined
  const lastPress = Math.max(alert.raised, alert.pressed ?? 0, alert.came ?? 0)
  if ((matter?.safe ?? 0) >= lastPress) return 'noted'
  const lastCall = Math.max(lastPress, ...own.filter((m) => m.plea).map((m) => m.at))
  return own.some((m) => isSafeText(m) && m.at >= lastCall) ? 'written' : undefined
}

/**
 * Tells the user's open matters that they are safe. Returns false if the site can't note that, as before an upgrade is
 * confirmed. `known` is the matter at the time of the tap: if none is open now, a dispatcher has ended it.
 */
export async function tellMatters(known?: ID): Promise<boolean> {
  try {
    const open = await all<NamedMatter>('/me/matters')
    for (const { id } of open) {
      const noted = await post<NamedMatter>(`/matters/${id}/safe`, {})
      if (!noted?.safe && noted?.state !== 'ended') return false // a node without a quorum only holds it
      useFeed().matters.set(noted.id, noted)
    }
    return open.length > 0 || !!known
  } catch (err) {
    if (err instanceof WireError && err.status) return false
    throw err
  }
}
