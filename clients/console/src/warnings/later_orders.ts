import { groupsOf } from '../groups/orders'
import { useRecord } from '../record/store'
import { stamp } from '../ui/time'
import type { Notice, RollCall } from '../wire/types'

const MOST = 3

/** The latest orders since an all-clear. Passing it on to their people would seem to take them back. */
export function ordersAfter(n: Notice): RollCall[] {
  if (n.kind !== 'cancel') return []
  return [...useRecord().rollcalls.values()].filter((r) => r.order && r.start >= n.at && (!r.exercise || n.exercise))
    .sort((a, b) => b.start - a.start).slice(0, MOST)
}

export const wordsOfOrder = (r: RollCall) =>
  ({ text: r.order, at: stamp(r.start), groups: groupsOf(r).map((n) => useRecord().nameOf(n)).join('、') })
