import { computed, shallowRef, watch } from 'vue'
import { now } from '../ui/time'
import type { DisclosedAlert, ID, Picture } from '../wire/types'
import { standingOrders } from './orders'

const NAMED_MS = 10 * 60e3

/**
 * What has lately left a partner's picture. It doesn't say whether a thing is over or only its disclosure has ended,
 * and nobody must take the second for the first. `list` is undefined while there is no picture.
 */
function useGone<T extends { id: ID }>(list: () => T[] | undefined, keysOf: (x: T) => [own: ID, ...continued: ID[]]) {
  const gone = shallowRef<(T & { left: number })[]>([])
  let before: T[] = []
  watch(list, (shown) => {
    if (!shown) return
    const keys = new Set(shown.flatMap(keysOf))
    const isGone = (x: T) => !keys.has(keysOf(x)[0])
    const fresh = before.filter(isGone).map((x) => ({ ...x, left: now.value }))
    if (fresh.length || gone.value.length) gone.value = [...gone.value.filter((x) => isNamed(x) && isGone(x)), ...fresh]
    before = shown
  }, { immediate: true })
  return {
    gone: computed(() => gone.value.filter(isNamed)),
    forget: (id: ID) => { gone.value = gone.value.filter((x) => x.id !== id) },
  }
}

const isNamed = (x: { left: number }) => now.value - x.left < NAMED_MS

/** Alerts go by their unit, since a further press continues one under a new ID. */
export const useGoneAlerts = <T extends DisclosedAlert>(alerts: () => T[] | undefined) =>
  useGone(alerts, (a) => [a.unit])

/** The kinds of real dangers that have left a picture. Their texts stay withdrawn. */
export function useGoneDangers(picture: () => Picture | undefined) {
  const orders = useGone(() => picture()?.messages.filter((m) => m.order), (m) => [m.id]).gone
  const warnings = useGone(() => picture()?.warnings, (w) => [w.id, w.replaces ?? w.id]).gone
  const zones = useGone(() => picture()?.annotations.filter((a) => a.danger), (a) => [a.id]).gone
  return computed(() => Object.entries({
    order: standingOrders(orders.value, now.value), warning: warnings.value.filter((w) => !w.over), zone: zones.value,
  }).filter(([, list]) => list.some((x) => !x.exercise)).map(([kind]) => kind))
}
