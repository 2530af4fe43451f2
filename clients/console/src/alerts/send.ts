import { WireError, post } from '../wire/http'
import type { Alert, ID, Num } from '../wire/types'

/** `pressed` is the time of the key press by the server's clock. */
export interface Press { group?: Num; lat?: number; lon?: number; text?: string; pressed?: number }

/** The request says how long ago the key was pressed only if that is at least this long. */
const LATE_MS = 3000

/** Whether a retry would be refused too. An expired session doesn't count, because logging in fixes it. */
export const refusedForGood = (err: unknown): err is WireError => err instanceof WireError
  && ['bad_request', 'not_allowed', 'not_found', 'conflict'].includes(err.fault)
  && err.reason !== 'login' && err.reason !== 'must_change'

/**
 * Raises an alert. `pressedAt` is the time of the key press by this device's clock. Returns undefined if a node
 * holds the alert without a quorum.
 */
export async function sendAlert(press: Press, id: ID, pressedAt: number): Promise<Alert | undefined> {
  const { group, lat, lon, text, pressed } = press
  const age = Math.round(Date.now() - pressedAt)
  const place = lat === undefined ? {} : { lat, lon }
  const delay = age >= LATE_MS ? { age_ms: age, pressed } : {}
  const body = { ...place, ...(group ? { group } : {}), ...delay, ...(text ? { text } : {}) }
  const reply = await post<Alert & { held?: boolean }>('/alerts', body, id).catch((err: unknown) => {
    if (!refusedForGood(err)) throw err
    // Retry with the location only, since a call for help without details is better than none.
    // The refused ID can't be reused, so derive a new one by moving its first character to the end.
    return post<Alert & { held?: boolean }>('/alerts', place, id.slice(1) + id[0])
  })
  return reply?.held ? undefined : reply
}
