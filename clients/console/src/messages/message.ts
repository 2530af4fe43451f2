import type { Message, ReceiptState } from '../wire/types'

/** held: this node accepted the message without a quorum, so it isn't in the record yet. */
export interface ShownMessage extends Message { held?: boolean }

/** The states of a receipt in the order in which they are reached. */
export const receiptStates: ReceiptState[] = ['accepted', 'delivered', 'read', 'signed']

/**
 * Whether a message is a plea or a text from outside that no dispatcher has read. A text from outside that
 * only says "received" has routine precedence, and needs no reader.
 */
export const waitsForReader = (m: Message): boolean =>
  (m.plea ? !m.plea.read_by : !!m.outside && !m.outside.read_by && m.precedence !== 'routine')
