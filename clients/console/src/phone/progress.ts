import type { Alert, DeliveryState, ID } from '../wire/types'
import { lacksRoom, type Item } from './outbox/item'

/** at: when the key was pressed, the alert reached the site, or a dispatcher took it. */
export interface Progress { state: DeliveryState; at?: number }

/**
 * How far a phone's call for help has come: its latest press in the outbox, else its open alert. Only a
 * dispatcher's acknowledgement confirms it.
 */
export function progressOf(items: Item[], open: Alert | undefined): Progress | undefined {
  const [press] = items.filter((i) => i.task.kind === 'alert').sort((a, b) => b.at - a.at)
  if (press) return { state: deliveryOf(press), at: press.at }
  if (open?.state === 'acknowledged') return { state: 'confirmed', at: open.acked_at }
  return open && { state: 'sent', at: open.came ?? open.raised }
}

/** An outbox item's delivery state. An item for which the server's disk has no room counts as unreachable. */
export const deliveryOf = (item: Item): DeliveryState =>
  ({ waiting: 'waiting', held: 'sent', refused: 'unreachable' } as const)[lacksRoom(item) ? 'refused' : item.state]

/** Whether the user's latest wish is to withdraw an alert, and the site doesn't know that yet. */
export const isUndoing = (items: Item[]): boolean => items.some(({ task, state, at }) => task.kind === 'recall'
  && state === 'waiting' && !items.some((i) => i.task.kind === 'alert' && i.id !== task.alert && i.at >= at))

/** The site allows a minute. The rest is for the way there. */
export const UNDO_MS = 55e3

/** A press that can be taken back. `until` is by the server's clock, and missing while the site lacks the press. */
export interface Mistake { id: ID; until?: number }

/** The site lets nobody undo an alert that is taken, or was pressed twice. */
export function mistakeOf(items: Item[], open: Alert | undefined): Mistake | undefined {
  const [press] = items.filter((i) => i.task.kind === 'alert').sort((a, b) => a.at - b.at)
  if (items.some(({ task }) => task.kind === 'recall' && task.alert === (open ?? press)?.id)) return undefined
  if (!open && press?.state === 'held') return { id: press.id, until: (press.atServer ?? press.at) + UNDO_MS }
  if (!open) return press && { id: press.id }
  const isRepeated = (open.presses ?? 1) > 1 || (press && press.id !== open.id)
  if (open.state !== 'raised' || open.zone || isRepeated) return undefined
  return { id: open.id, until: Math.max(open.raised, open.came ?? 0) + UNDO_MS }
}
