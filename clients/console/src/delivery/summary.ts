import { computed } from 'vue'
import { en, zh } from '../i18n/reach'
import { useSettings } from '../ui/settings'
import type { ID, Num } from '../wire/types'
import type { DeliveryState, Tally, Unreached } from './delivery'

/** A site or a person that the server names as not reached. */
export interface Missed {
  site?: number; unit?: Num; name: string; reason: string; obstacle?: string; advice: string; people?: number; telephone?: string
}

/** How far something has come with everybody who was meant (fusion/delivery). Only `done` may be shown in green. */
export interface Summary {
  id: ID; step?: number; state: DeliveryState; needs_confirmation?: boolean; done: boolean
  people: Tally; sites: Tally; unreached: Missed[]; more?: number; signal_only?: string[]
}

export const reachWords = computed(() => (useSettings().locale === 'en' ? en : zh))

/** Puts the server's entry into words. A newer server may know more reasons than this page. */
export function inWords(x: Missed): Unreached {
  const words = reachWords.value
  const name = x.name || (x.site ? words.site(x.site) : String(x.unit))
  return {
    key: x.site ? `site-${x.site}` : x.unit ?? x.name,
    name: x.people ? words.withPeople(name, x.people) : name,
    reason: words.reason[x.reason] ?? x.reason,
    advice: [words.advice[x.advice], x.telephone].filter(Boolean).join(' '),
  }
}
