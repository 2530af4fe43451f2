import { WireError, get } from '../wire/http'
import type { InboxItem, List, Message } from '../wire/types'

// The server decides what is open for a person. The console and the phone's page share this file.

/** After this time an order lapses if nobody would call it off. */
export const STANDS_MS = 24 * 3600e3
/** How long an unread flash message sounds. The server lets it wait for a device as long. */
export const FLASH_MS = 72 * 3600e3

/** The time from which a wait counts. Another site's clock may be slow, so a later arrival here wins. */
export const hereSince = (written: number, came = 0): number => Math.max(written, came)

/** The dispatcher who first read a plea, an unclear text or a text from outside. */
export const readerOf = (m?: Message): string | undefined => (m?.plea ?? m?.unclear ?? m?.outside)?.read_by

/** Whether a dispatcher has taken a text for the duty room. No desk has to sign for it then. */
export const isTakenAtDesk = (m: Message): boolean => !!m.duty_room && !m.order && !!readerOf(m)

/**
 * Whether a message needs a human, and no dispatcher has read it. A text from outside that was understood has
 * routine precedence, and needs no reader.
 */
export const waitsForReader = (m: Message): boolean =>
  !readerOf(m) && (!!m.plea || !!m.unclear || (!!m.outside && m.precedence !== 'routine'))

/**
 * The user's standing orders, and the flash messages and messages to sign that wait, however old. Gives undefined if
 * the node can't tell, such as one of an earlier release.
 */
export async function askInbox(): Promise<InboxItem[] | undefined> {
  try {
    const { items = [] } = await get<List<InboxItem>>('/me/inbox?pressing=1')
    return items.filter((x) => x.kind === 'order' || x.kind === 'message')
  } catch (err) {
    if (err instanceof WireError && !err.transient) return undefined
    throw err
  }
}

/** The messages that the user has yet to read or sign for. */
export const waitingMessages = (items: InboxItem[] = []): Message[] =>
  items.flatMap((x) => (x.waits && x.message ? [x.message] : []))
