import { i18n } from '../i18n'

/** Prefixes the text with the exercise mark if the item belongs to an exercise. For places without room for a chip. */
export const marked = (thing: { exercise?: string }, text: string): string =>
  (thing.exercise ? i18n.global.t('warnings.drill') : '') + text

export const markedTitle = (thing: { exercise?: string; title: string }): string => marked(thing, thing.title)
