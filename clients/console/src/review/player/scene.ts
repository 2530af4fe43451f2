import { shallowRef } from 'vue'
import type { TimelineFile, TimelineItem } from '../../wire/types'
import { idOf } from '../source'

export type Scene = ReturnType<typeof createScene>

export const knownAt = (x: TimelineItem, at: number): boolean => !!x.known && x.known <= at
export const cameBy = (f: TimelineFile, at: number): boolean => !f.awaited && (f.came ?? 0) <= at

/** A trail has the latest points that were played, and crosses no gap. */
const [TRAIL_POINTS, GAP_MS] = [120, 600e3]

/** Follows what the map shows as time goes on: where everybody was, and where this site believed them to be. */
export function createScene() {
  const [happened, known] = [new Map<number, TimelineItem>(), new Map<number, TimelineItem>()]
  const alerts = new Map<string, TimelineItem>()
  const trails = new Map<number, TimelineItem[]>()
  /** Positions that this site was still to learn of. */
  let unknown: TimelineItem[] = []
  /** Counts the changes, since the maps above are not reactive. */
  const changes = shallowRef(0)

  function keepNewer(positions: Map<number, TimelineItem>, x: TimelineItem): void {
    if (x.at >= (positions.get(x.unit!)?.at ?? 0)) positions.set(x.unit!, x)
  }
  function extendTrail(x: TimelineItem): void {
    const trail = trails.get(x.unit!) ?? []
    if (x.at - (trail.at(-1)?.at ?? 0) > GAP_MS) trails.set(x.unit!, [x])
    else if (trail.push(x) > TRAIL_POINTS) trail.shift()
  }
  /** Adds the items up to a moment. */
  function advance(at: number, items: TimelineItem[]): void {
    for (const x of items) {
      if (x.kind === 'alert' && ['raised', 'again', 'zone', 'zone_again'].includes(x.what ?? '')) alerts.set(idOf(x), x)
      if (x.kind !== 'position') continue
      if (!x.relayed) {
        keepNewer(happened, x)
        extendTrail(x)
      }
      if (x.known) unknown.push(x)
    }
    const learned = unknown.filter((x) => knownAt(x, at))
    for (const x of learned) keepNewer(known, x)
    if (learned.length) unknown = unknown.filter((x) => !knownAt(x, at))
    if (items.length || learned.length) changes.value++
  }
  function clear(): void {
    for (const map of [happened, known, alerts, trails]) map.clear()
    unknown = []
    changes.value++
  }
  const positions = (knew: boolean): TimelineItem[] => [...(knew ? known : happened).values()]
  const trailOf = (unit: number): TimelineItem[] => trails.get(unit) ?? []
  /** The latest press of each open alert. */
  function openAlerts(at: number, knew: boolean): TimelineItem[] {
    const presses = [...alerts.values()].filter((x) => !(x.until && x.until <= at) && (!knew || knownAt(x, at)))
    return [...new Map(presses.map((x) => [x.of ?? idOf(x), x])).values()]
  }
  return { changes, advance, clear, positions, trailOf, openAlerts }
}
