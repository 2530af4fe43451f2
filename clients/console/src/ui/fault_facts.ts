import { i18n } from '../i18n'
import { octets } from './time'

/** What the server's English detail may name, with the keys under `refusal`. None of it needs a translation. */
const facts: [key: string, pattern: RegExp][] = [
  ['line', /\b(?:line|row) (\d+)/], ['step', /^step (\d+)/], ['node', /^node (\S+) /], ['site', /\bsite (\d+)/],
  ['number', /\b(?:group|unit|number|terminal) (\d{5,})/],
]
const LIMIT = /\b(?:at most|more than|longer than|1 to) (\d+)(?: (bytes|octets|[KM]B|days|hours|minutes))?/
const QUOTED = /"((?:[^"\\]|\\.)+)"/

/** The limit that a detail names. A size gets its unit. */
function limitIn(detail: string): string | undefined {
  const [, n, unit] = LIMIT.exec(detail) ?? []
  if (unit === 'bytes' || unit === 'octets') return octets(Number(n))
  return unit ? i18n.global.t(`refusal.unit.${unit}`, { x: n }) : n
}

/** Adds a detail's places and names to a text, and its limit if the text has no figure. `key` is a configuration's. */
export function withFacts(text: string, detail: string, key?: string): string {
  const { t } = i18n.global
  const unquoted = detail.replace(new RegExp(QUOTED, 'g'), '')
  const found = [
    ...facts.map(([name, pattern]) => [name, pattern.exec(unquoted)?.[1]]),
    ['key', key], ['limit', /\d/.test(text) ? '' : limitIn(unquoted)], ['value', QUOTED.exec(detail)?.[1]],
  ].filter(([, x]) => x).map(([name, x]) => t(`refusal.${name}`, { x }))
  return found.length ? t('refusal.with', { text, facts: found.join(t('refusal.comma')) }) : text
}
