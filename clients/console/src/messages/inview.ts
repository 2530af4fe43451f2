import type { Message } from '../wire/types'

/** A message's element in a scrolling thread. */
export const elementOf = (thread: Element | undefined, m: Message): Element | null | undefined =>
  thread?.querySelector(`[data-testid="message-${m.id}"]`)

/** Whether the beginning or the middle of a message is in view. Only then can it count as read. */
export function inView(thread: Element | undefined, m: Message): boolean {
  const [box, view] = [elementOf(thread, m)?.getBoundingClientRect(), thread?.getBoundingClientRect()]
  // Scrolling to a message may leave it a fraction of a pixel too high.
  return !!box && !!view && [box.top + 1, box.top + box.height / 2].some((y) => y >= view.top && y <= view.bottom)
}
