import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { useReports } from './store'

/** Counts the incidents whose reports need attention. */
export function useReportsBadge(): Badge {
  const reports = useReports()
  return computed(() => ({ count: reports.asking, urgent: reports.urgent }))
}
