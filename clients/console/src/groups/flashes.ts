import { computed, onScopeDispose, shallowReactive, watch, watchEffect } from 'vue'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { WireError, get, query } from '../wire/http'
import type { ID, List, Message, Num, RollCall } from '../wire/types'
import { groupsOf } from './orders'

const [PAGE, SEARCHED, RETRY_MS] = [100, 1000, 5000]

/** The flash messages that followed an order in its groups, the newest first. The record drops them under chatter. */
export function useFlashesAfter(order: () => RollCall | undefined) {
  const [record, link] = [useRecord(), useLink()]
  const kept = shallowReactive(new Map<ID, Message>())
  let retry: ReturnType<typeof setTimeout> | undefined
  let shown = true

  function follows(m: Message): boolean {
    const given = order()
    return !!given && m.at > given.start && m.precedence.startsWith('flash') && (!m.exercise || !!given.exercise)
      && m.to.some((n) => groupsOf(given).includes(n))
  }
  function keep(list: Iterable<Message>): void {
    for (const m of list) if (follows(m)) kept.set(m.id, m)
  }
  async function search(to: Num, since: number): Promise<void> {
    let cursor: string | undefined
    for (let read = 0; read < SEARCHED; read += PAGE) {
      const page = await get<List<Message>>('/messages' + query({ to, limit: PAGE, cursor }))
      const items = page.items ?? []
      keep(items)
      cursor = page.next
      if (!cursor || (items.at(-1)?.at ?? since) < since) return
    }
  }
  async function load(): Promise<void> {
    clearTimeout(retry)
    const given = order()
    if (!given || !link.up || !shown) return
    try {
      for (const group of groupsOf(given)) await search(group, given.start)
    } catch (err) {
      if (err instanceof WireError && err.transient) retry = setTimeout(() => void load(), RETRY_MS)
    }
  }
  watch([() => order()?.id, () => link.up], () => void load(), { immediate: true })
  watchEffect(() => keep(record.messages.values()))
  onScopeDispose(() => { shown = false })
  return computed(() => [...kept.values()].filter(follows).sort((a, b) => b.at - a.at))
}
