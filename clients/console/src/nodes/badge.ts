import { computed } from 'vue'
import { useStatus } from '../status/store'
import type { Badge } from '../ui/page'

/** Counts the nodes that are down or report trouble. */
export function useNodesBadge(): Badge {
  const status = useStatus()
  return computed(() => {
    const faults = (status.status?.faults ?? []).filter((f) => f.kind === 'node' || f.kind === 'trouble')
    return { count: new Set(faults.map((f) => f.who ?? f.where)).size, urgent: false }
  })
}
