import type { Worded } from '../messages/own'
import { inReadersLanguage } from '../messages/own'
import { readable } from '../messages/readable'
import type { OwnNotice } from '../wire/types'
import { useFeed } from './feed'

/** A message's text as the phone shows it. */
export function shownText({ text, calls_off }: Worded): string {
  const feed = useFeed()
  return inReadersLanguage({ text: readable(text, feed.nameOf), calls_off }, feed.orders)
}

/** The call list of a call-off has our sentence as its title. */
export const noticeTitle = (n: OwnNotice): string => shownText({ text: n.title, calls_off: n.calls_off })
