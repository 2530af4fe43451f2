import { computed } from 'vue'
import { useRecord } from '../record/store'
import type { Badge } from '../ui/page'
import { wanted } from './orders'

/** Counts the people to search for after an order. */
export function useOrdersBadge(): Badge {
  const record = useRecord()
  return computed(() => ({ count: wanted(record.watched), urgent: true }))
}
