import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { usePlans } from './store'

/** Counts the steps that need a dispatcher or, if there are none, the running plans. */
export function usePlansBadge(): Badge {
  const plans = usePlans()
  return computed(() => ({ count: plans.trouble || plans.running.length, urgent: plans.trouble > 0 }))
}
