import { computed, ref, watch } from 'vue'
import { now } from '../ui/time'
import type { ID, Message } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'
import { otherSite } from './origin'

const ANSWERED_WITHIN_MS = 30 * 60000
const DECLINED = 'guantong.declined'

/** The personal message that the user's next words answer, if any. It doesn't change in the middle of a text. */
export function useAnswer(writing: () => boolean) {
  const [feed, account] = [useFeed(), useAccount()]
  const declined = ref<ID>(localStorage.getItem(DECLINED) ?? '')
  const personal = (m: Message) => m.from !== account.unit && !m.outside && m.to.length === 1 && m.to[0] === account.unit
  const latest = computed(() => [...feed.messages.values()].filter(personal).sort((a, b) => a.hlc - b.hlc).at(-1))
  const due = computed(() => {
    const m = latest.value
    return m && m.id !== declined.value && now.value - m.at < ANSWERED_WITHIN_MS ? m : undefined
  })
  const answered = ref(due.value)
  watch([due, writing], () => { if (!writing()) answered.value = due.value })
  /** Only a desk of our own site is answered alone. The answer may be a call for help, which a dispatcher must see. */
  const alone = computed(() => !!answered.value?.from_position && !otherSite(answered.value.from_position, account.unit))
  function decline(): void {
    [declined.value, answered.value] = [latest.value?.id ?? '', undefined]
    localStorage.setItem(DECLINED, declined.value)
  }
  return { answered, alone, decline }
}
