import { zh } from '../reports/form_texts'
import type { Num } from '../wire/types'

/** Matches a coded report: "【stage】地点<place code> 事件<event code>". */
const CODED = /^(【(?:初报|续报|终报)\d*】)地点(\d{6}) 事件([0-9A-Z]+)(?= |$)/
const NO_PLACE = '100000'
/** Matches the prefix "for <number>, undeliverable, passed to the duty room". */
const PASSED_ON = /^【发往 (\d+)(?= 未能送达，转值班室】)/

/**
 * A message's text with names in place of codes: a coded report's kind, and the original recipient of a
 * message passed to the duty room. The names are Chinese, like the words around them.
 */
export function readable(text: string, nameOf: (n: Num) => string): string {
  return text
    .replace(CODED, (_, stage: string, place: string, kind: string) =>
      stage + (zh.kind[kind] ?? `事件${kind}`) + (place === NO_PLACE ? '' : ` 地点${place}`))
    .replace(PASSED_ON, (_, n: string) => `【发往 ${nameOf(Number(n)) || n}`)
}
