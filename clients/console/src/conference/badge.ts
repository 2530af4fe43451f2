import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { isShown } from '../ui/view'
import { useConference } from './store'

/** Counts the conferences that call this desk. If none does, shows 1 for a joined conference that isn't in view. */
export function useConferenceBadge(): Badge {
  const conference = useConference()
  return computed(() => ({
    count: conference.calling.length || (conference.now && !isShown('conference') ? 1 : 0),
    urgent: conference.calling.length > 0,
  }))
}
