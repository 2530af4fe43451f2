import type { DisclosedMessage } from '../wire/types'

/** A picture doesn't say when an order ends, so it stands out for this long. */
export const STANDS_MS = 3600e3

/** The orders to evacuate that still stand out, the newest first. An order to two groups counts once. */
export const standingOrders = (messages: DisclosedMessage[], now: number): DisclosedMessage[] =>
  messages.filter((m) => m.order && now - m.at < STANDS_MS)
    .filter((m, i, all) => all.findIndex((other) => other.at === m.at && other.text === m.text) === i).reverse()
