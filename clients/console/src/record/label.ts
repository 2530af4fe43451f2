import type { PastNames, Unit } from '../wire/types'

/** A unit's name as it is shown. The mark is the one that the server puts into names. */
export const labelOf = (u: Pick<Unit, 'name' | 'self_named'> | undefined): string | undefined =>
  (u?.self_named ? `${u.name}（自报）` : u?.name)

/** The name that a unit had at a moment, unless that is its present one. */
export const pastName = (past: PastNames | undefined, at: number): string | undefined =>
  past?.names.find((x) => at < x.until)?.name
