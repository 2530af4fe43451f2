import { compact, plain } from '../input/text'

const MAX_COUNT = 2 ** 20 - 1

type Counts = Record<string, number>

/**
 * Parses typed counts. An empty field keeps its `earlier` figure, as every total does; without one it is unknown, and
 * left out. `bad` lists the invalid fields.
 */
export function countsOf(typed: Record<string, string>, earlier: Counts = {}): { counts: Counts; bad: string[] } {
  const out = { counts: { ...earlier }, bad: [] as string[] }
  for (const [key, text] of Object.entries(typed)) {
    // Drop a counting word (people, rooms) and thousands separators: "1,200人" becomes "1200".
    const number = compact(text).replace(/[人间名]$/, '').replace(/,(?=\d{3}(\D|$))/g, '')
    if (/^\d+$/.test(number) && Number(number) <= MAX_COUNT) out.counts[key] = Number(number)
    else if (number) out.bad.push(key)
  }
  return out
}

/** Whether there are more seriously injured people than injured ones, who include them. */
export const severeExceedsInjured = ({ severe = 0, injured = Infinity }: Counts = {}): boolean => severe > injured

/** Reads times of the day such as "7:00、17：30" or "7点 17点" (点: o'clock). Undefined if any is invalid. */
export function timesOf(text: string): string[] | undefined {
  const found = plain(text).split(/[ ,;]+/).filter(Boolean).map((word) => /^([01]?\d|2[0-3])(?:[:点时]([0-5]\d)?分?)?$/.exec(word))
  if (!found.length || found.some((f) => !f)) return undefined
  return [...new Set(found.map((f) => `${f![1].padStart(2, '0')}:${f![2] ?? '00'}`))].sort()
}

/** The details that count people. They are typed as texts. */
const COUNTED_DETAILS = ['to_move', 'cases', 'crowd']

/** The earlier details that an empty field keeps, as it does with every other count. */
export const keptDetails = (earlier: Record<string, string> = {}): Record<string, string> =>
  filled(Object.fromEntries(COUNTED_DETAILS.map((key) => [key, earlier[key] ?? ''])))

/** Leaves out the entries without a text. */
export const filled = (texts: Record<string, string> = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(texts).map(([k, v]) => [k, v.trim()] as const).filter(([, v]) => v))
