import { computed } from 'vue'
import { useRecord } from '../record/store'
import type { Badge } from '../ui/page'
import { wanted } from './orders'

/** Counts the people who haven't confirmed in time, in the orders whose lists this user may see. */
export function useOrdersBadge(): Badge {
  const record = useRecord()
  return computed(() => ({ count: wanted(record.watched), urgent: true }))
}
