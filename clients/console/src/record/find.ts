import { compact, digits } from '../input/text'
import type { Num } from '../wire/types'

/** A unit, group or position in a search. */
export interface Named { number: Num; name: string }

/** Whether a person is only in the address book, without a number that can be dialled here. */
export const inBook = (n: Num | undefined): boolean => !!n && n > 20_000_000 && n < 30_000_000

const UNDIALLED_BASE = 1_000_000_000

/** Whether a person has an ID that all sites know, but that radios and telephones can't dial. */
export const undialled = (n: Num | undefined): boolean => !!n && n > UNDIALLED_BASE

/** A site's number 0000, which stands for its duty room. */
export const dutyRoomOf = (site: number): Num => site * 10000

export const isDutyRoom = (n: Num): boolean => n > 0 && n < 20_000_000 && n % 10000 === 0

/** The site that owns a number or an undialled ID. */
export const siteOf = (n: Num): number => Math.floor(undialled(n) ? (n - UNDIALLED_BASE) / 1_000_000 : n / 10000)

/** Whether a person belongs to another site than `here`. A number that is only in the address book names none. */
export const isAwayFrom = (here: number | undefined, unit: Num): boolean =>
  !!here && !!siteOf(unit) && siteOf(unit) !== here && !inBook(unit)

/** Text for comparison: ignores white space, full-width forms and capitals. */
export function folded(text: string): string {
  // Most of a site's thousands of names have only Chinese characters, digits and small letters, and need no
  // work.
  return /^[\u4e00-\u9fff0-9a-z]*$/.test(text) ? text : compact(text).toLowerCase()
}

/** The full number for typed digits. Up to four digits are a short number of this site. */
export function fullNumber(text: string, site: number): Num | undefined {
  const d = digits(text)
  if (!d) return undefined
  return d.length <= 4 ? site * 10000 + Number(d) : Number(d)
}

/** Finds by full or short number, by name, or by both together, as people copy them from lists. */
export function exactly<T extends Named>(all: readonly T[], text: string, site: number): T[] {
  const typed = folded(text)
  const number = fullNumber(text, site)
  return typed ? all.filter((o) => o.number === number || matchesName(typed, folded(o.name), o.number, site)) : []
}

/** Whether the text is this name, alone or with the number before or after it. */
function matchesName(text: string, name: string, number: Num, site: number): boolean {
  if (text === name) return true
  if (!/\D/.test(name)) return false // with digits only, the end of the name is unclear
  if (!text.startsWith(name) && !text.endsWith(name)) return false
  const rest = text.startsWith(name) ? text.slice(name.length) : text.slice(0, -name.length)
  return rest !== '' && fullNumber(rest.replace(/[()<>]/g, ''), site) === number
}

/** Whether a name or a number contains the text. An empty text matches everybody. */
export const matches = (text: string, name: string, number?: Num): boolean =>
  !text || [folded(name), String(number ?? '')].some((s) => s.includes(folded(text)))

/** Finds exact matches first, then partial matches of the name or number. */
export function search<T extends Named>(all: readonly T[], text: string, site: number): T[] {
  const typed = folded(text)
  if (!typed) return []
  const first = exactly(all, text, site)
  return first.concat(all.filter((o) => !first.includes(o) && (folded(o.name).includes(typed) || String(o.number).includes(typed))))
}

/** Finds exact matches, or partial ones if there is no exact match. */
export function find<T extends Named>(all: readonly T[], text: string, site: number): T[] {
  const exact = exactly(all, text, site)
  return exact.length ? exact : search(all, text, site)
}
