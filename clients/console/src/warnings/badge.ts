import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { useWarnings } from './store'

/** Marks the unreached with a cross, or else counts the warnings in force. */
export function useWarningsBadge(): Badge {
  const warnings = useWarnings()
  return computed(() => ({
    count: warnings.unreached ? `✕${warnings.unreached}` : warnings.inForce.length,
    urgent: warnings.unreached > 0 || warnings.inForce.some((n) => n.colour === 'red' && !n.exercise),
  }))
}

/** Counts the overdue calls, or else the unreached of call lists, or else the people to call. */
export function useCallBoardBadge(): Badge {
  const warnings = useWarnings()
  return computed(() => ({
    count: warnings.overdue || (warnings.unreachedByLists ? `✕${warnings.unreachedByLists}` : warnings.toCall),
    urgent: warnings.overdue + warnings.unreachedByLists > 0,
  }))
}
