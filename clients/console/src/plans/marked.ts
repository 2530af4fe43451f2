import { i18n } from '../i18n'

/** Puts an exercise's mark before a text about one of its things, where a chip has no room. */
export const marked = (thing: { exercise?: string }, text: string): string =>
  (thing.exercise ? i18n.global.t('warnings.drill') : '') + text

export const markedTitle = (thing: { exercise?: string; title: string }): string => marked(thing, thing.title)
