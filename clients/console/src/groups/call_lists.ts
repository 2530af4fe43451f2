import { computed, shallowReactive, watch } from 'vue'
import { keepLoading } from '../record/jobs'
import { useWarnings } from '../warnings/store'
import { all, post } from '../wire/http'
import type { ID, Notice, NoticeInfo, RollCall } from '../wire/types'
import { MAX_ENTRIES, isPartners, missing } from './orders'
import { callable, nameUncallable } from './uncallable'

const unitsOf = (order: RollCall) => missing(order).filter((e) => !isPartners(e)).flatMap((e) => e.unit || [])

/** Whether a call list would call anybody. `open` counts the unconfirmed, also beyond a full list. */
export function hasPeopleToCall(order: RollCall, open: number): boolean {
  const units = unitsOf(order)
  const missesUnlisted = order.called.length >= MAX_ENTRIES && open > units.length
  return units.some(callable) || (missesUnlisted && order.called.some((e) => callable(e.unit)))
}

/** The call lists (叫应) for the people who haven't confirmed orders. The server ticks off those who confirm. */
export function useCallLists(orders: () => ID[]) {
  const warnings = useWarnings()
  const started = shallowReactive(new Map<ID, ID>())
  const runningFor = (order: RollCall) => warnings.open.find((n) => n.id === started.get(order.id))

  // A list may have been started at another desk, or before a reload.
  const openLists = computed(() => warnings.open.filter((n) => n.kind === 'call_list').map((n) => n.id).join())
  watch([openLists, () => orders().join()], keepLoading(async () => {
    for (const order of orders()) {
      const latest = (await all<Notice>(`/orders/${order}/call-lists`)).at(-1)
      if (latest) started.set(order, latest.id)
    }
  }, () => warnings.writes && !!openLists.value), { immediate: true })

  async function start(order: RollCall): Promise<void> {
    const list = await post<NoticeInfo>(`/orders/${order.id}/call-list`)
    warnings.take(list)
    started.set(order.id, list.id)
    const meant = missing(order).flatMap((e) => e.unit || [])
    nameUncallable(meant, list.audience.units ?? [])
  }
  return { runningFor, start }
}
