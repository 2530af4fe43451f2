import { computed } from 'vue'
import { useRecord } from '../record/store'
import type { Badge } from '../ui/page'
import { MAX_ENTRIES, openOrders, wanted } from './orders'

/** Counts the people who haven't confirmed in time, in the orders whose lists this user may see. */
export function useOrdersBadge(): Badge {
  const record = useRecord()
  return computed(() => {
    const count = wanted(record.watched)
    const listIsFull = openOrders(record.watched).some((r) => r.called.length >= MAX_ENTRIES)
    return { count: count && listIsFull ? `≥${count}` : count, urgent: true }
  })
}
