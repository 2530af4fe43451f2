import { computed, shallowRef, watch } from 'vue'
import { now } from '../ui/time'
import type { DisclosedAlert, ID } from '../wire/types'

const NAMED_MS = 10 * 60e3

/**
 * The alerts that have lately left a partner's picture. It doesn't say whether they were cleared or only their
 * disclosure has ended, and nobody must take the second for the first. `alerts` is undefined while there is no picture.
 */
export function useGoneAlerts<T extends DisclosedAlert>(alerts: () => T[] | undefined) {
  const gone = shallowRef<(T & { left: number })[]>([])
  let before: T[] = []
  watch(alerts, (shown) => {
    if (!shown) return
    // A further press continues an alert under a new ID.
    const isGone = (a: T) => !shown.some((other) => other.unit === a.unit)
    const fresh = before.filter(isGone).map((a) => ({ ...a, left: now.value }))
    if (fresh.length || gone.value.length) gone.value = [...gone.value.filter(isGone), ...fresh]
    before = shown
  }, { immediate: true })
  return {
    gone: computed(() => gone.value.filter((a) => now.value - a.left < NAMED_MS)),
    forget: (id: ID) => { gone.value = gone.value.filter((a) => a.id !== id) },
  }
}
