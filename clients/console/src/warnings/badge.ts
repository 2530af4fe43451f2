import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { useWarnings } from './store'

/** Shows ✕ and the number of unreached people, sites and outlets, or else the number of warnings in force. */
export function useWarningsBadge(): Badge {
  const warnings = useWarnings()
  return computed(() => ({
    count: warnings.unreached ? `✕${warnings.unreached}` : warnings.inForce.length,
    urgent: warnings.unreached > 0 || warnings.inForce.some((n) => n.colour === 'red' && !n.exercise),
  }))
}

/** Counts the overdue calls, or else the people whom call lists can't reach, or else the people to call. */
export function useCallBoardBadge(): Badge {
  const warnings = useWarnings()
  return computed(() => ({
    count: warnings.overdue || (warnings.unreachedByLists ? `✕${warnings.unreachedByLists}` : warnings.toCall),
    urgent: warnings.overdue + warnings.unreachedByLists > 0,
  }))
}
