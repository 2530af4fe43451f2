import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { isShown } from '../ui/view'
import { useConference } from './store'

/** Counts the conferences that call this desk, or else recalls its own while another page is shown. */
export function useConferenceBadge(): Badge {
  const conference = useConference()
  return computed(() => ({
    count: conference.calling.length || (conference.now && !isShown('conference') ? 1 : 0),
    urgent: conference.calling.length > 0,
  }))
}
