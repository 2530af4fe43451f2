import { useRecord } from '../record/store'
import { withoutLinks } from '../video/links'
import { readable } from './readable'

/** A message's text as the desk shows it. */
export const textOf = (m: { text: string }): string => readable(withoutLinks(m.text), useRecord().nameOf)
