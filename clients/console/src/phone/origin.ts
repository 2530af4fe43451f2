import { inBook, siteOf } from '../record/find'
import type { Num } from '../wire/types'

/** The site of a sender, or 0 if it is that of this phone's unit. */
export const otherSite = (from: Num, unit: Num): number =>
  (inBook(from) || siteOf(from) === siteOf(unit) ? 0 : siteOf(from))

/** The number by which a unit writes to the dispatchers of its site. */
export const dutyRoom = (unit: Num): Num => siteOf(unit) * 10000
