import { WireError, post } from '../wire/http'
import type { Alert, ID, Num } from '../wire/types'

export interface Press { group?: Num; lat?: number; lon?: number }

/** A press that is younger counts as made now. */
const LATE_MS = 3000

/** Whether the server will refuse the same request again. An ended session is mended by logging in. */
export const refusedForGood = (err: unknown): err is WireError => err instanceof WireError
  && ['bad_request', 'not_allowed', 'not_found', 'conflict'].includes(err.fault)
  && err.reason !== 'login' && err.reason !== 'must_change'

/**
 * Raises the alert of a key that was pressed at a time of this device's clock. It returns nothing if a node holds
 * the alert without a quorum.
 */
export async function sendAlert({ group, lat, lon }: Press, id: ID, pressed: number): Promise<Alert | undefined> {
  const age = Math.round(Date.now() - pressed)
  const place = lat === undefined ? {} : { lat, lon }
  const whole = { ...place, ...(group ? { group } : {}), ...(age >= LATE_MS ? { age_ms: age } : {}) }
  const reply = await post<Alert & { held?: boolean }>('/alerts', whole, id).catch((err: unknown) => {
    if (!refusedForGood(err)) throw err
    // A node with an older release refuses the age, and a group that was left. The refusal has used the ID up.
    return post<Alert & { held?: boolean }>('/alerts', place, id.slice(1) + id[0])
  })
  return reply?.held ? undefined : reply
}
