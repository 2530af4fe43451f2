import { way } from '../map/geo'
import type { Alert, Fix } from '../wire/types'

const SCATTER_METRES = 100
/** Other alerts tell of a place where their sender needn't be. */
const OWN_KEY = /^(phone |user |terminal|radio )/

/** Whether a later location of its caller is clearly away from an alert's place, as `Alert.MovedTo` decides. */
export function movedTo(a: Alert, fix: Fix): boolean {
  if (!OWN_KEY.test(a.device ?? '') || a.lat === undefined || a.lon === undefined) return false
  return fix.at > Math.max(a.raised, a.pressed ?? 0)
    && way({ lat: a.lat, lon: a.lon }, fix).metres > SCATTER_METRES + (fix.accuracy_m ?? 0)
}
