import { computed } from 'vue'
import { en, zh } from './phone_texts'
import { useSettings } from '../ui/settings'

/** The texts in the language of this phone's user. */
export const words = computed(() => (useSettings().locale === 'en' ? en : zh))

/** Why somebody can't talk now. */
export const causeOf = (c: string): string => words.value.cause[c] ?? words.value.cause_other(c)
