import { groupsOf } from '../groups/orders'
import type { LaterText, Num } from '../wire/types'
import { useFeed } from './feed'
import { shownText } from './text'

/** Leaves out the groups of which the phone knows only the number. */
export const groupNames = (groups: Num[]): string[] =>
  groups.map(useFeed().nameOf).filter((name) => !/^\d{5,}$/.test(name))

/** Quotes what followed a text to `shownTo`. It names other groups, since their text mustn't read as a correction. */
export function quoteLater(l: LaterText, shownTo: Num[]): string {
  const feed = useFeed()
  const [m, list] = [feed.messages.get(l.id), feed.orders.get(l.order ?? '')]
  const to = m?.to ?? (list ? groupsOf(list) : [])
  const groups = l.groups ?? to.filter((n) => feed.groups.has(n)).map(feed.nameOf).join('、')
  const label = groups && groups !== groupNames(shownTo).join('、') ? `〔${groups}〕` : ''
  return label + shownText({ text: l.text, calls_off: m?.calls_off }) + (m ? `（${feed.senderOf(m.from, m.at)}）` : '')
}
