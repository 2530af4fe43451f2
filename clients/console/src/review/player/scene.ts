import { shallowRef } from 'vue'
import type { TimelineItem } from '../../wire/types'
import { idOf } from '../source'

export type Scene = ReturnType<typeof createScene>

export const knownAt = (x: TimelineItem, at: number): boolean => !!x.known && x.known <= at

/** Follows what the map shows as time goes on: where everybody was, and where this site believed them to be. */
export function createScene() {
  const [happened, known] = [new Map<number, TimelineItem>(), new Map<number, TimelineItem>()]
  const alerts = new Map<string, TimelineItem>()
  /** Positions that this site was still to learn of. */
  let unknown: TimelineItem[] = []
  /** Counts the changes, since the maps above are not reactive. */
  const changes = shallowRef(0)

  function keepNewer(positions: Map<number, TimelineItem>, x: TimelineItem): void {
    if (x.at >= (positions.get(x.unit!)?.at ?? 0)) positions.set(x.unit!, x)
  }
  /** Adds the items up to a moment. */
  function advance(at: number, items: TimelineItem[]): void {
    for (const x of items) {
      if (x.kind === 'alert' && ['raised', 'zone'].includes(x.what ?? '')) alerts.set(idOf(x), x)
      if (x.kind !== 'position') continue
      if (!x.relayed) keepNewer(happened, x)
      if (x.known) unknown.push(x)
    }
    const learned = unknown.filter((x) => knownAt(x, at))
    for (const x of learned) keepNewer(known, x)
    if (learned.length) unknown = unknown.filter((x) => !knownAt(x, at))
    if (items.length || learned.length) changes.value++
  }
  function clear(): void {
    for (const map of [happened, known, alerts]) map.clear()
    unknown = []
    changes.value++
  }
  const positions = (knew: boolean): TimelineItem[] => [...(knew ? known : happened).values()]
  const openAlerts = (at: number, knew: boolean): TimelineItem[] =>
    [...alerts.values()].filter((x) => !(x.until && x.until <= at) && (!knew || knownAt(x, at)))
  return { changes, advance, clear, positions, openAlerts }
}
