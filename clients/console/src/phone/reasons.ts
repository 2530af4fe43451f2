import { shallowReactive } from 'vue'
import { useSettings } from '../ui/settings'
import { words } from './words'

// The phone words its usual refusals itself. The texts of all others are fetched with the first of them, since they
// would slow down the page's start on a thin link.
const files = { 'zh-CN': () => import('virtual:reasons-zh'), en: () => import('virtual:reasons-en') }
const loaded = shallowReactive<Record<string, Record<string, string>>>({})

/** A refusal's cause in the user's language. A view that shows it is drawn again when the texts have come. */
export function reasonOf(reason: string): string {
  const { locale } = useSettings()
  if (!loaded[locale]) files[locale]().then((file) => { loaded[locale] = file.default }, () => undefined)
  return loaded[locale]?.[reason] ?? words.value.no_reason
}

/** Why somebody can't talk now. */
export const causeOf = (c: string): string => words.value.cause[c] ?? words.value.cause_other(reasonOf(c))
