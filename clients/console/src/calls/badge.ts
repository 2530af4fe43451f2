import { computed } from 'vue'
import type { Badge } from '../ui/page'
import { useCalls } from './store'

/** Counts the waiting calls, or else the missed ones. */
export function useCallsBadge(): Badge {
  const calls = useCalls()
  return computed(() => ({ count: calls.waiting.length || calls.missed.length, urgent: calls.ringing.length > 0 }))
}
