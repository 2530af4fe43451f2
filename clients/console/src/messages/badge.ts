import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { useMessages } from './store'

/** Counts the unread messages, or else the flash messages that still sound. */
export function useMessagesBadge(): Badge {
  const messages = useMessages()
  return computed(() => ({
    count: messages.unreadTotal || messages.flashes.length,
    urgent: messages.unsigned.length > 0 || messages.flashes.length > 0,
  }))
}
