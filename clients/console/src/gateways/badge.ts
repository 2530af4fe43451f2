import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { useGateways } from './store'

/** Counts the faulty gateways. */
export function useGatewaysBadge(): Badge {
  const gateways = useGateways()
  return computed(() => ({ count: gateways.faulty, urgent: true }))
}
