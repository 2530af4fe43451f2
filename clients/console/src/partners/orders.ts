import type { DisclosedMessage, Picture } from '../wire/types'

/** A picture doesn't say when an exercise ends, so its order stands out for this long. */
const EXERCISE_MS = 3600e3

/** A message to two groups is in a picture twice. */
export const isSame = (a: DisclosedMessage, b: DisclosedMessage): boolean => a.at === b.at && a.text === b.text
export const once = (list: DisclosedMessage[]): DisclosedMessage[] =>
  list.filter((m, i) => list.findIndex((other) => isSame(m, other)) === i)

const isCalledOff = (order: DisclosedMessage, all: DisclosedMessage[]): boolean =>
  all.some((copy) => isSame(copy, order) && all.some((m) => m.calls_off === copy.id))

/** The orders to evacuate that aren't called off: real ones first, and of those the newest. */
export const standingOrders = (messages: DisclosedMessage[], now: number): DisclosedMessage[] =>
  once(messages.filter((m) => m.order && !isCalledOff(m, messages) && (!m.exercise || now - m.at < EXERCISE_MS)))
    .reverse()
    .sort((a, b) => Number(!!a.exercise) - Number(!!b.exercise))

/** The orders and flash messages that followed a message in its groups, the oldest first. Any may have corrected it. */
export function ordersAfter(m: DisclosedMessage, all: DisclosedMessage[]): DisclosedMessage[] {
  const groups = all.filter((copy) => isSame(copy, m)).map((copy) => copy.group)
  const counts = (x: DisclosedMessage) => (x.order || x.flash) && (!x.exercise || m.exercise)
  return once(all.filter((x) => counts(x) && x.at > m.at && groups.includes(x.group))).sort((a, b) => a.at - b.at)
}

/** A picture's orders and flash messages, with their groups in front: a correction may be for only one of them. */
export function urgentWithGroups({ messages, groups }: Pick<Picture, 'messages' | 'groups'>): DisclosedMessage[] {
  const urgent = messages.filter((m) => m.order || m.flash)
  return urgent.map((m) => {
    const names = urgent.filter((copy) => isSame(copy, m)).map((copy) => groups.find((g) => g.id === copy.group)?.name)
    return { ...m, text: `〔${names.join('、')}〕${m.text}` }
  })
}
