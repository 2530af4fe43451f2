import { defineStore } from 'pinia'
import { computed, watch } from 'vue'
import { useSession } from '../session/store'
import { useVoice } from '../voice/store'
import type { Message } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'
import { useOutbox } from './outbox/store'
import { useRadio } from './radio'
import { fillsScreen } from './urgent'

const SHOWN = 60

/** The messages that the phone shows, and which of them are unread (`list`). */
export const useUnread = defineStore('unread', () => {
  const [feed, radio, account, outbox] = [useFeed(), useRadio(), useAccount(), useOutbox()]
  /** Dispatchers get all messages of the site, so their phones select. Other phones get only what is meant for them. */
  function isShown(m: Message): boolean {
    if (!useSession().has('talk_anywhere') && !useSession().has('replay_all')) return true
    const toGroup = m.to.some((n) => feed.groups.has(n))
    if (m.from === account.unit && (m.duty_room || !toGroup)) return true
    return (toGroup && m.precedence !== 'routine') || m.to.some((n) => n === account.unit || radio.scanned.includes(n))
  }
  const messages = computed(() => [...feed.messages.values()]
    .filter(isShown)
    .sort((a, b) => a.hlc - b.hlc || a.seq - b.seq)
    .slice(-SHOWN))
  /** Messages that fill the screen are left out, since they are confirmed there. */
  const list = computed(() => messages.value.filter((m) => m.from !== account.unit && m.at > feed.since && !feed.heard.has(m.id)
    && (!fillsScreen(m) || feed.exerciseOver(m)) && !['read', 'signed'].includes(feed.receipts.get(m.id)?.state ?? '')))
  watch(() => list.value.length, (now, before) => {
    if (now <= before) return
    useVoice().tones.sound('message')
    navigator.vibrate?.(150)
  })

  /** Tells the senders that their messages were read. */
  function read(): void {
    for (const m of list.value) {
      feed.hear(m.id)
      // A dispatcher's receipt would dismiss the plea at every desk, though it may be scrolled out of view here.
      if (m.plea && useSession().has('talk_anywhere')) continue
      void outbox.write({ kind: 'receipt', message: m.id, state: 'read' }).catch(() => undefined)
    }
  }
  return { messages, list, read }
})
