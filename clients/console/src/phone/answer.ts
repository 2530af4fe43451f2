import { computed, ref, watch } from 'vue'
import { now } from '../ui/time'
import type { ID, Message } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'
import { otherSite } from './origin'

const ANSWERED_WITHIN_MS = 30 * 60000
const DECLINED = 'guantong.declined'

/**
 * After a personal message, what the user writes next is a reply to its sender. `answered` is that message,
 * if any. It doesn't change while the user is writing.
 */
export function useAnswer(writing: () => boolean) {
  const [feed, account] = [useFeed(), useAccount()]
  const declined = ref<ID>(localStorage.getItem(DECLINED) ?? '')
  const personal = (m: Message) => m.from !== account.unit && !m.outside && m.to.length === 1 && m.to[0] === account.unit
  /** The newest message to this user alone, by the hybrid logical clock (hlc). */
  const latest = computed(() => [...feed.messages.values()].filter(personal).sort((a, b) => a.hlc - b.hlc).at(-1))
  const due = computed(() => {
    const m = latest.value
    return m && m.id !== declined.value && now.value - m.at < ANSWERED_WITHIN_MS ? m : undefined
  })
  const answered = ref(due.value)
  watch([due, writing], () => { if (!writing()) answered.value = due.value })
  /**
   * Whether the reply goes to the sender alone, which needs the sender to be a position of our own site.
   * Other replies are copied to the group or the duty room, because they may be calls for help.
   */
  const alone = computed(() => !!answered.value?.from_position && !otherSite(answered.value.from_position, account.unit))
  /** The user chooses to write to the group instead of replying. */
  function decline(): void {
    [declined.value, answered.value] = [latest.value?.id ?? '', undefined]
    localStorage.setItem(DECLINED, declined.value)
  }
  return { answered, alone, decline }
}
