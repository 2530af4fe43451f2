import { fullNumber, siteOf } from '../record/find'
import type { Num } from '../wire/types'

/** Tells why a typed number can't be given to a new object. A valid one is the site's number, then 0001 to 9999. */
export function numberProblem(text: string, site: number, taken: (n: Num) => boolean): 'bad' | 'taken' | undefined {
  const n = fullNumber(text, site)
  if (!n || siteOf(n) !== site || n === site * 10000) return 'bad'
  return taken(n) ? 'taken' : undefined
}

/** The shape of a site's numbers: their leading digits and their length. */
export const shape = (site: number): { site: number; digits: number } => ({ site, digits: String(site).length + 4 })
