import { siteOf } from '../record/find'
import type { Message, Num, ReceiptState } from '../wire/types'

/** held: this node accepted the message without a quorum, so it isn't in the record yet. */
export interface ShownMessage extends Message { held?: boolean }

/** The states of a receipt in the order in which they are reached. */
export const receiptStates: ReceiptState[] = ['accepted', 'delivered', 'read', 'signed']

/** An unclear text to a position or a dispatcher. It sounds once, and opening its thread reads it. */
export const isOrdinary = (m: Message): boolean => !!m.unclear && !m.duty_room

/** Whether a text has words of distress. */
export const isGrave = (m: Message): boolean => !!m.plea || m.verdict === 'distress'

/** Whether a message's sender relies on everybody getting it. */
export const isUrgent = (m: Message): boolean => !!m.sign || ['flash-override', 'flash', 'immediate'].includes(m.precedence)

/**
 * Whether a page confirms the delivery of a plain message. A sender at this site sees who of a group is
 * online, but one at another site would be told to telephone everybody without a receipt.
 */
export const awaitsDelivery = (m: Message, own: Num[]): boolean =>
  m.to.some((n) => own.includes(n)) || (!m.outside && own.some((n) => siteOf(n) !== siteOf(m.from)))
