import { WireError } from '../wire/http'
import type { Phrase } from '../wire/types'

/** A field's value: a text, a number, a switch, or a list or map of those. */
export type Settings = Record<string, unknown>

export const pairsText = (pairs: Settings = {}): string => Object.entries(pairs).map(([k, v]) => `${k}=${String(v)}`).join('\n')

/** Reads lines of name=value. A line without the sign has an empty value. */
export function readPairs(text: string): Settings {
  const lines = text.split('\n').map((line) => /^([^=＝]*)[=＝]?(.*)$/.exec(line.trim())!).filter((m) => m[1])
  return Object.fromEntries(lines.map((m) => [m[1].trim(), m[2].trim()]))
}

/** A refusal, with the field that its detail begins with. That is empty if it is none of the keys. */
export function mistakeOf(err: unknown, keys: string[]): { key: string; said?: Phrase } {
  if (!(err instanceof WireError)) return { key: '' }
  const key = keys.find((k) => err.detail.startsWith(`${k}: `) || err.detail.startsWith(`${k}.`)) ?? ''
  return { key, said: err.said }
}
