import { i18n } from '../i18n'
import type { Phrase } from '../wire/types'

/** A server's phrase in the page's language. */
export const say = (p: Phrase): string => (i18n.global.locale.value === 'en' ? p.en : p.zh)
