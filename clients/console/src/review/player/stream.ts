import { ref, shallowRef } from 'vue'
import type { TimelineItem, TimelinePage } from '../../wire/types'

export type Stream = ReturnType<typeof createStream>

/** Holds all matching items of [from, until), and reads on when asked. An answer to an earlier start is dropped. */
export function createStream(read: (from: number) => Promise<TimelinePage>) {
  const items = shallowRef<TimelineItem[]>([])
  const [from, until, busy] = [ref(0), ref(0), ref(false)]
  const failure = shallowRef<unknown>()
  let starts = 0

  async function take(page: Promise<Pick<TimelinePage, 'items' | 'until'>>): Promise<void> {
    const start = starts
    busy.value = true
    failure.value = undefined
    try {
      const got = await page
      if (start !== starts) return
      items.value = items.value.concat(got.items)
      until.value = got.until
    } catch (err) {
      if (start !== starts) return
      failure.value = err
    }
    busy.value = false
  }

  /** Begins anew at a time. `before` gives earlier items that still count, and then the stream waits for those. */
  function restart(at: number, before?: Promise<TimelineItem[]>): void {
    starts++
    items.value = []
    from.value = at
    until.value = before ? 0 : at
    busy.value = false
    failure.value = undefined
    if (before) void take(before.then((list) => ({ items: list, until: at })))
  }
  function more(): void {
    if (!busy.value && !failure.value) void take(read(until.value))
  }
  /** Forgets the items before a time. */
  function dropBefore(at: number): void {
    items.value = items.value.filter((x) => x.at >= at)
    from.value = at
  }
  return { items, from, until, busy, failure, restart, more, dropBefore }
}
