import { useSettings } from '../ui/settings'
import { clock, day } from '../ui/time'
import type { ID, RollCall } from '../wire/types'
import type { Twins } from './own_texts'
import { calledOff, marks, notes, phoneWords } from './own_texts'

/** A text with the fields that say which of its words are ours. */
export interface Worded { text: string; calls_off?: ID }
export type Orders = Pick<ReadonlyMap<ID, RollCall>, 'get'>

const MAX_QUOTED = 60
/** A call-off as it is stored: its order's month, day, time and first words. */
const CALL_OFF = /(\d+)月(\d+)日(\d\d:\d\d)的撤离令已解除（原令：(.*)）。其他预警和命令不受影响。/

const readsEnglish = (): boolean => useSettings().locale === 'en'

/** Replaces the Chinese of some twins for a reader of English. */
export function withTwins(text: string, twins: Twins): string {
  if (!readsEnglish()) return text
  return twins.reduce((all, [zh, en]) => all.replace(new RegExp(zh.replaceAll('*', '(.+?)')), en), text)
}

/** Words a call-off from its order. A page that doesn't have the order takes the facts from the stored sentence. */
function callOffText(text: string, order?: RollCall): string {
  const stored = CALL_OFF.exec(text)
  if (order?.order) {
    const words = [...order.order.replace(/\s+/g, ' ')]
    const quoted = words.length > MAX_QUOTED ? `${words.slice(0, MAX_QUOTED - 1).join('')}…` : words.join('')
    const english = calledOff(`${day(order.start).slice(5)} ${clock(order.start).slice(0, 5)}`, quoted)
    return stored ? text.replace(stored[0], () => english) : english
  }
  if (!stored) return text
  const [sentence, month, date, time, quoted] = stored
  return text.replace(sentence, () => calledOff(`${month.padStart(2, '0')}-${date.padStart(2, '0')} ${time}`, quoted))
}

/** A text with our own words in the reader's language. Whatever somebody has typed stays. */
export function inReadersLanguage({ text, calls_off }: Worded, orders?: Orders): string {
  if (!readsEnglish()) return text
  return withTwins(calls_off ? callOffText(text, orders?.get(calls_off)) : text, [...notes, ...phoneWords])
}

/** The same for a message in a partner's picture, which begins with a mark of its kind. */
export function disclosedText(m: Worded & { order?: boolean; flash?: boolean }): string {
  const [zh, en] = marks[m.order ? 'order' : 'flash']
  const text = inReadersLanguage(m)
  return readsEnglish() && (m.order || m.flash) ? text.replace(zh, en) : text
}
