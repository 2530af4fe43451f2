import { computed, type ComputedRef } from 'vue'
import type { QueueItem, QueuePart } from '../wire/types'
import { isInMatter, rowOf, urgency, type Drawer, type Matter, type Source } from './matter'
import { merge } from './merge'
import { useQueue } from './store'

/** The row of one object, before it is merged with the others of its item. */
export interface Drawn extends Matter { parts: QueuePart[] }

/** The rows of an item's objects. Only those of the lead's kind have a rank, so the others merge into them. */
function rowsOf(item: QueueItem, drawers: Drawer[]): Drawn[] {
  const others = item.parts.filter((p) => !isInMatter(p))
  return groupBy(others, (p) => `${p.object} ${p.key}`).map((parts) => {
    const [{ object, key }] = parts
    const row = { ...rowOf({ id: item.id, lead: parts[0] }), formerly: [key], parts }
    const leads = parts[0].kind === item.lead.kind && !isInMatter(item.lead)
    const drawn = drawers.find((d) => d.object === object)?.draw(parts, item)
    return { ...row, ...drawn, ...!leads && { rank: 'other', exercise: item.lead.exercise } }
  })
}

const itemOf = (lead: QueuePart): QueueItem => ({ id: lead.key, lead, parts: [lead], stage: 0, counts: {} })

/** A row for each object in the queue that isn't part of a matter, such as an order or a warning. */
export function drawAll(drawers: Drawer[]): Drawn[] {
  const queue = useQueue()
  const standIns = drawers.flatMap((d) => d.standIns?.(queue.isUnknown) ?? []).filter((p) => !queue.itemOf(p.key))
  return [...queue.items, ...standIns.map(itemOf)].flatMap((x) => rowsOf(x, drawers))
}

/** Joins the server's items and the sources' rows, in the server's order. An item that nobody draws is a plain row. */
export function gather(sources: Source[], drawers: Drawer[]): ComputedRef<Matter[]> {
  const queue = useQueue()
  const shares = [...sources.map((s) => s.rows), () => drawAll(drawers)].map((rows) => computed(rows))
  return computed(() => {
    const places = new Map(queue.items.map((x, i) => [x.id, i]))
    const placeOf = (m: Matter) => places.get(m.id) ?? places.size
    const rows = groupBy(shares.flatMap((share) => share.value), (m) => m.id).map(merge)
    return rows.sort((a, b) => urgency(b) - urgency(a) || placeOf(a) - placeOf(b))
  })
}

export function groupBy<T>(all: T[], key: (x: T) => string): T[][] {
  const groups = new Map<string, T[]>()
  for (const x of all) {
    const group = groups.get(key(x))
    if (group) group.push(x)
    else groups.set(key(x), [x])
  }
  return [...groups.values()]
}
