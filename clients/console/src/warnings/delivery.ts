import type { Attempt, Counts, DeliveryState, Recipient, SilentSite, StalledSite, Tally } from '../wire/types'

// How far a notice got, in the states that all pages share. A stalled site has the notice, but has stopped
// sending it, so its waiting people count as unreachable.

export function stateOf(r: Recipient, stalled: StalledSite[] = []): DeliveryState {
  if (r.confirmed) return 'confirmed'
  if (r.delivered) return 'delivered'
  if (r.unreachable) return 'unreachable'
  if (r.sent) return 'sent'
  return stalled.some((s) => s.site === r.site) ? 'unreachable' : 'waiting'
}

/** Whether an all-clear is withheld from a person, because a newer warning applies to them. */
export const withheld = (r: Recipient): boolean => r.unreachable === 'warned_again'

/**
 * Counts each recipient in exactly one state. A site's tally may arrive before its list of people does, so each
 * count is capped at the number of people who remain.
 */
export function deliveryOf(t: Tally, stalled: StalledSite[] = []): Counts {
  // In a tally each step includes those who got further. bounced: sent, but then found unreachable.
  const bounced = Math.min(t.bounced ?? 0, t.sent - t.delivered)
  const atStalledSites = stalled.reduce((n, s) => n + s.people, 0)
  const unsent = Math.min((t.unreachable ?? 0) - (t.bounced ?? 0) + atStalledSites, t.listed - t.sent)
  return {
    confirmed: t.confirmed, delivered: t.delivered - t.confirmed,
    unreachable: Math.max(bounced + unsent - (t.withheld ?? 0), 0),
    sent: t.sent - t.delivered - bounced, waiting: t.listed - t.sent - unsent,
  }
}

/** Whether a site got a notice, and has ended it while it is open here. */
export const endedThere = (s: SilentSite): boolean =>
  ['stopped_there', 'cancelled_there', 'replaced_there'].includes(s.reason ?? '')

/** A silent site has no reason if the notice was sent only just now. */
export const stateOfSite = (s: SilentSite): DeliveryState => (s.reason ? 'unreachable' : 'sent')

/** An outlet only acknowledges that it has taken a warning, so its best state is 'sent'. */
export function stateOfOutlet({ outcome }: Attempt): DeliveryState {
  if (outcome === 'failed' || outcome === 'postponed') return 'unreachable'
  return outcome === 'sent' ? 'sent' : 'waiting'
}

/** The calls that made a telephone ring. unplaced: those that failed before that. */
export const callsOf = (r: Recipient): number => (r.calls ?? 0) - (r.unplaced ?? 0)
