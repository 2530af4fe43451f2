import type { TimelineItem } from '../../wire/types'
import { LATE_MS } from '../words'

/**
 * Finds the rows that only repeat an order in the list: its text as a message, and its arrival at other sites.
 * A late arrival is news, so it keeps its row.
 */
export function repeatsOfOrders(rows: TimelineItem[]): Set<TimelineItem> {
  const orders = rows.filter((x) => x.kind === 'order')
  const given = new Map(orders.filter((x) => !x.incoming).map((x) => [x.of, x]))
  const near = (a: TimelineItem, b?: TimelineItem) => !!b && Math.abs(a.at - b.at) <= LATE_MS
  const isText = (x: TimelineItem) =>
    x.kind === 'message' && x.what === 'order' && orders.some((order) => order.text === x.text && near(x, order))
  const isArrival = (x: TimelineItem) => x.kind === 'order' && !!x.incoming && near(x, given.get(x.of))
  return new Set(rows.filter((x) => isText(x) || isArrival(x)))
}
