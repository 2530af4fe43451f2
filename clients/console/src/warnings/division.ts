import { plain } from '../input/text'
import type { AnswerSum, Tally } from '../wire/types'

// Codes of administrative divisions (行政区划) have 12 digits. Zeros at the end mean "all of it".

export const levels = ['nation', 'province', 'city', 'county', 'township', 'village'] as const
const significantDigits = [0, 2, 4, 6, 9, 12]

/** The index of a division's level. */
export const levelOf = (code: string): number => significantDigits.findIndex((n) => n >= code.replace(/0+$/, '').length)
export const contains = (larger: string, code = ''): boolean =>
  code.startsWith(larger.slice(0, significantDigits[levelOf(larger)]))
export const overlaps = (a: string, b: string): boolean => contains(a, b.padEnd(12, '0')) || contains(b, a)
/** The code as people write it: with 6, 9 or 12 digits. */
export const shortCode = (code: string): string => code.slice(0, Math.max(6, significantDigits[levelOf(code)]))

/** Returns a nameOf that tells namesakes among some codes apart, by the division above and the code. */
export function distinctNames(codes: string[], nameOf: (code: string) => string): (code: string) => string {
  const counts = new Map<string, number>()
  for (const name of codes.map(nameOf)) counts.set(name, (counts.get(name) ?? 0) + 1)
  return (code) => {
    if ((counts.get(nameOf(code)) ?? 0) < 2) return nameOf(code)
    const above = code.slice(0, significantDigits[levelOf(code) - 1]).padEnd(12, '0')
    const named = nameOf(above) === shortCode(above) ? '' : `${nameOf(above)} `
    return `${nameOf(code)} (${named}${shortCode(code)})`
  }
}

/** Reads codes as people type and paste them. */
export function readCodes(text: string): { codes: string[]; wrong: string[] } {
  const words = plain(text).split(/[\s,;、]+/).filter(Boolean)
  const isCode = (w: string) => /^[1-8]\d{5}(\d{3}){0,2}$/.test(w) // 6, 9 or 12 digits, such as 510104
  return { codes: [...new Set(words.filter(isCode).map((w) => w.padEnd(12, '0')))], wrong: words.filter((w) => !isCode(w)) }
}

/** The share of a place's people whom the notice has reached. It is 100 only if nobody is missing. */
export function percent(t: Pick<Tally, 'listed' | 'delivered'>): number {
  const share = t.listed ? (100 * t.delivered) / t.listed : 0
  return share < 1 ? Number(share.toPrecision(1)) : Math.floor(share) // 0 only if it reached nobody
}

/** Rates a place's coverage. */
export const condition = (t: Tally & { answers?: AnswerSum }): 'good' | 'warn' | 'bad' => {
  if (t.overdue || t.answers?.help || percent(t) < 50) return 'bad'
  return t.to_call || percent(t) < 95 ? 'warn' : 'good'
}

/** Places that need the dispatcher come first. */
export const worstFirst = (a: Tally, b: Tally): number => Number(!a.overdue) - Number(!b.overdue) || percent(a) - percent(b)
