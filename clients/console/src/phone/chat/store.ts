import { defineStore } from 'pinia'
import { computed } from 'vue'
import type { Burst, CallRecord, Message, Num } from '../../wire/types'
import { useAccount } from '../account'
import { useFeed } from '../feed'
import { dutyRoom } from '../origin'
import type { Item } from '../outbox/item'
import { useOutbox } from '../outbox/store'
import { useRadio } from '../radio'
import { MIN_SPEECH_MS } from '../scan'
import { useUnread } from '../unread'
import { words } from '../words'
import type { Entry, Numbers } from './entries'
import { chatOfCall, chatsOfMessage, chatsOfOwn, inOrder } from './entries'

export type ChatKind = 'duty' | 'group' | 'person'

/** The conversations, sorted out of what the phone has anyway. */
export const useChats = defineStore('chats', () => {
  const [feed, account, unread, radio, outbox] = [useFeed(), useAccount(), useUnread(), useRadio(), useOutbox()]
  const duty = computed(() => dutyRoom(account.unit))
  const known = computed((): Numbers => {
    const positions = new Set([...feed.messages.values()].map((m) => m.from_position))
    const pleas = [...feed.messages.values()].filter((m) => m.duty_room && m.from === account.unit)
    const addressed = new Set([...feed.messages.values()].filter((m) => m.from === account.unit).flatMap((m) => m.to))
    return {
      wroteTo: (n) => addressed.has(n),
      answersPlea: (m) => pleas.some((p) => p.to.includes(m.from) || (!!m.by && (p.plea ?? p.unclear)?.read_by === m.by)),
      me: account.unit, isGroup: (n) => feed.groups.has(n) || feed.formerGroups.has(n),
      isPerson: (n) => feed.units.has(n), isPosition: (n) => positions.has(n),
    }
  })
  function kindOf(chat: Num): ChatKind {
    if (chat === duty.value) return 'duty'
    return known.value.isGroup(chat) ? 'group' : 'person'
  }
  function nameOf(chat: Num): string {
    if (chat === duty.value) return words.value.chat.duty_room
    return kindOf(chat) === 'group' ? feed.nameOf(chat) : feed.senderOf(chat)
  }

  function sortOut(messages: Message[], bursts: Burst[], calls: CallRecord[] = []): Map<Num, Entry[]> {
    const [me, byChat] = [account.unit, new Map<Num, Entry[]>()]
    const add = (chats: Num[], e: Entry) => { for (const n of chats) byChat.set(n, [...byChat.get(n) ?? [], e]) }
    for (const m of messages) {
      const came = feed.came.get(m.id)?.at
      add(chatsOfMessage(m, known.value), { id: m.id, at: m.at, came, mine: m.from === me, message: m })
    }
    for (const b of bursts.filter((x) => x.duration_ms >= MIN_SPEECH_MS)) {
      const groups = (b.groups ?? []).filter((n) => known.value.isGroup(n) && !feed.conferenceGroups.has(n))
      add(groups, { id: b.id, at: b.start, mine: b.talker === me, burst: b })
    }
    for (const c of calls) add([chatOfCall(c, me)], { id: c.id, at: c.start, mine: c.from === me, call: c })
    return byChat
  }
  const entries = computed(() =>
    sortOut([...feed.messages.values()], [...feed.bursts.values()], [...feed.calls.values()]))
  const missedCalls = computed(() =>
    [...feed.calls.values()].filter((c) => c.from !== account.unit && !c.answered && !feed.heard.has(c.id)))
  /** The IDs of all that the user has neither read nor heard. */
  const fresh = computed(() => new Set([...unread.list, ...radio.lost, ...missedCalls.value].map((x) => x.id)))
  const chatOf = (m: Message) => chatsOfMessage(m, known.value).at(0)
  const chatsOfItem = ({ task }: Item) => (task.kind === 'message' ? chatsOfOwn(task.to, known.value) : [])
  const unsent = (chat: Num): Item[] =>
    outbox.written.filter((i) => chatsOfItem(i).includes(chat)).sort((a, b) => a.at - b.at)

  /** The duty room comes first, then the latest. */
  const list = computed(() => {
    const numbers = new Set([
      duty.value, ...radio.group ? [radio.group] : [], ...feed.list.map((g) => g.number), ...entries.value.keys(),
      ...outbox.written.flatMap(chatsOfItem),
    ])
    const [first, ...rest] = [...numbers].map((chat) => {
      const all = inOrder(entries.value.get(chat) ?? [])
      const [last, waiting] = [all.at(-1), unsent(chat)]
      const at = waiting.at(-1)?.at ?? last?.came ?? last?.at ?? feed.joinedAt.get(chat) ?? 0
      return { chat, last, at, unsent: waiting.length, fresh: all.filter((e) => fresh.value.has(e.id)).length }
    })
    return [first, ...rest.sort((a, b) => b.at - a.at)]
  })
  return { duty, entries, fresh, missedCalls, list, kindOf, chatOf, nameOf, sortOut, unsent }
})
