import { defineStore } from 'pinia'
import { computed, watch } from 'vue'
import { awaitsDelivery, isUrgent } from '../messages/message'
import { hereSince, STANDS_MS } from '../record/inbox'
import { useSession } from '../session/store'
import { useVoice } from '../voice/store'
import type { ID, Message } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'
import { useOutbox } from './outbox/store'
import { useRadio } from './radio'
import { fillsScreen } from './urgent'

/** The unread messages that concern this user. */
export const useUnread = defineStore('unread', () => {
  const [feed, radio, account, outbox] = [useFeed(), useRadio(), useAccount(), useOutbox()]
  function concernsUser(m: Message): boolean {
    const groups = m.to.flatMap((n) => feed.groups.get(n) ?? [])
    if (m.from === account.unit || m.to.some((n) => n === account.unit || radio.scanned.includes(n))) return true
    if (groups.length && m.precedence !== 'routine') return true
    // The server sends everybody the messages of groups that are open to all, and sends dispatchers every
    // message. A message that came for neither reason is meant for this user.
    const getsAll = useSession().has('talk_anywhere') || useSession().has('replay_all')
    return !getsAll && (!groups.length || groups.some((g) => !g.open))
  }
  /** A private message may have waited for the phone's enrolment. */
  const isNews = (m: Message) => hereSince(m.at, m.came) > feed.since - (m.to.includes(account.unit) ? STANDS_MS : 0)
  /** Messages that fill the screen don't count, since they are confirmed there. */
  const isUnread = (m: Message): boolean => m.from !== account.unit && isNews(m) && !feed.heard.has(m.id)
    && (!fillsScreen(m) || feed.exerciseOver(m)) && !['read', 'signed'].includes(feed.receipts.get(m.id)?.state ?? '')
  const list = computed(() => [...feed.messages.values()].filter((m) => concernsUser(m) && isUnread(m))
    .sort((a, b) => a.hlc - b.hlc || a.seq - b.seq))
  watch(() => list.value.length, (now, before) => {
    if (now <= before) return
    useVoice().tones.sound('message')
    navigator.vibrate?.(150)
  })
  // An urgent message gets no receipt in a pocket, so that its sender is told to telephone.
  const reported = new Set<ID>()
  watch(list, (unread) => {
    for (const m of unread.filter((x) => !isUrgent(x) && awaitsDelivery(x, [account.unit]))) {
      if (reported.has(m.id) || feed.receipts.get(m.id)?.state === 'delivered') continue
      reported.add(m.id)
      void outbox.write({ kind: 'receipt', message: m.id, state: 'delivered' }).catch(() => reported.delete(m.id))
    }
  }, { immediate: true })

  /** Tells the senders of the messages in view that they were read. */
  function read(inView: (m: Message) => boolean): void {
    for (const m of list.value.filter(inView)) {
      feed.hear(m.id)
      // A dispatcher's receipt would dismiss the plea at every desk, though it may be scrolled out of view here.
      if ((m.plea || (m.unclear && m.duty_room)) && useSession().has('talk_anywhere')) continue
      void outbox.write({ kind: 'receipt', message: m.id, state: 'read' }).catch(() => undefined)
    }
  }
  return { list, read }
})
