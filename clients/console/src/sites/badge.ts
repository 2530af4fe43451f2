import { computed } from 'vue'
import { useRecord } from '../record/store'
import { useStatus } from '../status/store'
import type { Badge } from '../ui/page'

/** Counts the requests that wait for this site, its refused changes, and the sites that are lost or faulty. */
export function useSitesBadge(): Badge {
  const record = useRecord()
  const status = useStatus()
  return computed(() => {
    const pending = [...record.requests.values()].filter((r) => r.state === 'pending').length
    const refused = [...record.overlays.values()].filter((o) => o.state === 'refused').length
    const lost = [...record.lost.values()].filter((l) => !l.heard).length
    const faulty = (status.status?.faults ?? []).filter((f) => f.kind === 'site').length
    // A lost site is usually listed as faulty too, so the two aren't added.
    return { count: pending + refused + Math.max(lost, faulty), urgent: lost > 0 }
  })
}
