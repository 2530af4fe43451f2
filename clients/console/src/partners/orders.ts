import type { DisclosedMessage } from '../wire/types'

/** A picture doesn't say when an order ends, so it stands out for this long. */
export const STANDS_MS = 3600e3

/** The orders to evacuate that still stand out, the newest first. An order to two groups counts once. */
export const standingOrders = (messages: DisclosedMessage[], now: number): DisclosedMessage[] =>
  messages.filter((m) => m.order && now - m.at < STANDS_MS)
    .filter((m, i, all) => all.findIndex((other) => other.at === m.at && other.text === m.text) === i).reverse()

/** The latest order that followed a message in any of its groups. It may have ruled the message's destination out. */
export function orderAfter(m: DisclosedMessage, all: DisclosedMessage[]): DisclosedMessage | undefined {
  const groups = all.filter((copy) => copy.at === m.at && copy.text === m.text).map((copy) => copy.group)
  return all.filter((x) => x.order && x.at > m.at && (!x.exercise || m.exercise) && groups.includes(x.group))
    .sort((a, b) => b.at - a.at)[0]
}
