import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { usePartners } from './store'

/** Counts the partners that need a dispatcher. */
export function usePartnersBadge(): Badge {
  const partners = usePartners()
  return computed(() => ({ count: partners.tasks.length, urgent: partners.urgent }))
}
