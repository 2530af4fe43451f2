import { computed, shallowRef, watch } from 'vue'
import { now } from '../ui/time'
import type { DisclosedAlert, ID, PartnerPlaces } from '../wire/types'

const NAMED_MS = 10 * 60e3

/**
 * What has lately left a partner's picture. It doesn't say whether a thing is over or only its disclosure has ended,
 * and nobody must take the second for the first. `list` is undefined while there is no picture.
 */
function useGone<T extends { id: ID }>(list: () => T[] | undefined, keyOf: (x: T) => ID) {
  const gone = shallowRef<(T & { left: number })[]>([])
  let before: T[] = []
  watch(list, (shown) => {
    if (!shown) return
    const keys = new Set(shown.map(keyOf))
    const isGone = (x: T) => !keys.has(keyOf(x))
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
  useGone(alerts, (a) => a.unit)

type Dangers = Pick<PartnerPlaces, 'partner' | 'orders' | 'warnings' | 'annotations' | 'replaced' | 'groups' | 'flashes'>

/** The kinds of real dangers that have left each partner's picture. Their texts stay withdrawn. */
export function useGoneDangers(pictures: () => Dangers[] | undefined) {
  const dangersOf = (p: Dangers) => [
    ...p.orders.map((m) => ({ ...m, kind: 'order', until: p.flashes?.some((x) => x.calls_off === m.id) ? 0 : Infinity })),
    ...p.warnings.filter((w) => !w.over).map((w) => ({ ...w, kind: 'warning', until: Infinity })),
    ...(p.replaced ?? []).map((id) => ({ id, kind: 'warning', until: 0, exercise: false })), // accounted for
    ...p.annotations.filter((a) => a.danger).map((a) => ({ ...a, kind: 'zone', until: Infinity })),
    ...(p.groups ?? []).map(({ id }) => ({ id, kind: 'group', until: Infinity, exercise: false })),
  ].filter((x) => !x.exercise).map(({ id, kind, until }) => ({ id, kind, until, partner: p.partner }))
  const { gone, forget } = useGone(() => pictures()?.flatMap(dangersOf), (x) => x.id)
  const of = (partner: ID) => gone.value.filter((x) => x.partner === partner && now.value < x.until)
  return {
    kindsOf: (partner: ID) => [...new Set(of(partner).map((x) => x.kind))],
    forget: (partner: ID, kind: string) => { for (const x of of(partner)) if (x.kind === kind) forget(x.id) },
  }
}
