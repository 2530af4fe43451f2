import { computed } from 'vue'
import { en, zh } from './reach_texts'
import { useSettings } from '../ui/settings'
import type { Unreached } from '../wire/types'
import type { UnreachedLine } from './delivery'

export const reachWords = computed(() => (useSettings().locale === 'en' ? en : zh))

/** Puts the server's entry into words. A newer server may know more reasons than this page. */
export function inWords(x: Unreached): UnreachedLine {
  const words = reachWords.value
  const name = x.name || (x.site ? words.site(x.site) : String(x.unit))
  // Another site says only once, when a message arrives, who is offline.
  const wasOffline = x.reason === 'offline' && x.advice === 'call_site'
  return {
    key: x.site ? `site-${x.site}` : x.unit ?? x.name,
    name: x.people ? words.withPeople(name, x.people) : name,
    reason: words.reason[wasOffline ? 'was_offline' : x.reason] ?? x.reason,
    unverified: x.reason === 'at_partner' || undefined,
    advice: [words.advice[x.advice], x.telephone].filter(Boolean).join(x.advice === 'call' ? ' ' : ' · '),
  }
}
