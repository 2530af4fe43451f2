import { useRecord } from '../record/store'
import { withoutLinks } from '../video/links'
import type { ID } from '../wire/types'
import type { Worded } from './own'
import { inReadersLanguage } from './own'
import { readable } from './readable'

/** A message's text as the desk shows it. */
export function textOf({ text, calls_off }: Worded): string {
  const record = useRecord()
  return inReadersLanguage({ text: readable(withoutLinks(text), record.nameOf), calls_off }, record.rollcalls)
}

/** A warning's or call list's title. The call list of a call-off has our own sentence there. */
export const noticeTitle = (n: { title: string; calls_off?: ID }): string =>
  inReadersLanguage({ text: n.title, calls_off: n.calls_off }, useRecord().rollcalls)
