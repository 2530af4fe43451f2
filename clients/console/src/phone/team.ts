import type { Place } from '../map/geo'
import { way } from '../map/geo'
import type { Fix, Num, Presence } from '../wire/types'

export interface Mate { unit: Num; name: string; online: boolean; at?: number; metres?: number; bearing?: number }

/** Who belongs to the group: the near ones first, then those whose place is not known. */
export function team(people: Presence[], fixes: ReadonlyMap<Num, Fix>, me: Num, here: Place | undefined, nameOf: (n: Num) => string): Mate[] {
  return people.filter((p) => p.unit !== me).map((p): Mate => {
    const fix = fixes.get(p.unit)
    return { unit: p.unit, name: nameOf(p.unit), online: p.online, at: fix?.at, ...(fix && here ? way(here, fix) : {}) }
  }).sort((a, b) => (a.metres ?? Infinity) - (b.metres ?? Infinity) || Number(b.online) - Number(a.online) || a.unit - b.unit)
}

/** named: its name would not lie on that of somebody nearer. */
export interface Dot { mate: Mate; x: number; y: number; named: boolean }
const APART = 0.25
/**
 * Where they lie around the middle, -1 to 1, with `up` at the top. The ring holds everybody: distances are drawn by
 * their square root, so that a colleague far away does not push the others into one spot.
 */
export function dots(mates: Mate[], up = 0): { dots: Dot[]; reach: number } {
  const near = mates.filter((m) => m.metres !== undefined)
  const reach = Math.max(50, ...near.map((m) => m.metres!))
  const out: Dot[] = []
  for (const mate of near) {
    const r = Math.sqrt(mate.metres! / reach)
    const a = ((mate.bearing! - up) * Math.PI) / 180
    const [x, y] = [r * Math.sin(a), -r * Math.cos(a)]
    out.push({ mate, x, y, named: !out.some((d) => d.named && Math.hypot(d.x - x, d.y - y) < APART) })
  }
  return { reach, dots: out }
}

/** The compass of a phone, in degrees from true north, as far as its browser tells. */
export function heading(e: DeviceOrientationEvent & { webkitCompassHeading?: number }): number | undefined {
  if (typeof e.webkitCompassHeading === 'number') return e.webkitCompassHeading
  return e.absolute && e.alpha !== null ? (360 - e.alpha) % 360 : undefined
}
