import { computed, onScopeDispose, shallowReactive, watch, watchEffect } from 'vue'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { WireError, get, query } from '../wire/http'
import type { ID, List, Message, RollCall } from '../wire/types'
import { groupsOf } from './orders'

const RETRY_MS = 5000
export const MOST_FLASHES = 20

/** The flash messages that followed an order in its groups, the newest first. The record drops them under chatter. */
export function useFlashesAfter(order: () => RollCall | undefined) {
  const [record, link] = [useRecord(), useLink()]
  const kept = shallowReactive(new Map<ID, Message>())
  let retry: ReturnType<typeof setTimeout> | undefined
  let shown = true

  function follows(m: Message): boolean {
    const given = order()
    return !!given && m.at > given.start && m.precedence.startsWith('flash') && (!m.exercise || !!given.exercise)
      && m.to.some((n) => groupsOf(given).includes(n)) && m.id !== given.message
  }
  function keep(list: Iterable<Message>): void {
    for (const m of list) if (follows(m)) kept.set(m.id, m)
  }
  async function load(): Promise<void> {
    clearTimeout(retry)
    const given = order()
    if (!given || !link.up || !shown) return
    try {
      for (const to of groupsOf(given)) {
        keep((await get<List<Message>>('/messages' + query({ to, flash: 1, limit: MOST_FLASHES }))).items ?? [])
      }
    } catch (err) {
      if (err instanceof WireError && err.transient) retry = setTimeout(() => void load(), RETRY_MS)
    }
  }
  watch([() => order()?.id, () => link.up], () => void load(), { immediate: true })
  watchEffect(() => keep(record.messages.values()))
  onScopeDispose(() => { shown = false })
  return computed(() => [...kept.values()].filter(follows).sort((a, b) => b.at - a.at))
}
