import { dutyRoomOf, isDutyRoom, siteOf } from '../../record/find'
import type { Burst, CallRecord, ID, Message, Num } from '../../wire/types'
import { dutyRoom, otherSite } from '../origin'

/** One line of a history. It has a message, a burst or a call. `came` is when another site's message arrived. */
export interface Entry {
  id: ID; at: number; came?: number; mine: boolean; message?: Message; burst?: Burst; call?: CallRecord
}

/** What a phone knows of numbers. A conversation has the number of its group, its person, or the duty room. */
export interface Numbers {
  me: Num
  isGroup: (n: Num) => boolean
  isPerson: (n: Num) => boolean
  isPosition: (n: Num) => boolean
  /** Whether a message's writer has got or read what the user wrote to the duty room. */
  answersPlea?: (m: Message) => boolean
  wroteTo?: (n: Num) => boolean
}

/** The conversations of something that the user has written. */
export function chatsOfOwn(to: Num[], known: Numbers): Num[] {
  const duty = dutyRoom(known.me)
  return to.length ? [...new Set(to.map((n) => (known.isPosition(n) ? duty : n)))] : [duty]
}

export function chatsOfMessage(m: Message, known: Numbers): Num[] {
  const duty = dutyRoom(known.me)
  if (m.from === known.me) {
    // The site has replaced the duty room by its positions.
    return m.duty_room ? [duty, ...m.to.filter((n) => known.isGroup(n) || known.isPerson(n) || isDutyRoom(n))] : chatsOfOwn(m.to, known)
  }
  const groups = m.to.filter(known.isGroup)
  if (groups.length && !m.to.includes(known.me)) return groups
  const fromDesk = !!m.from_position && !otherSite(m.from_position, known.me)
  if (fromDesk || m.outside || !m.from) return [...groups, duty]
  const farRoom = dutyRoomOf(siteOf(m.from))
  if (m.from_position && known.wroteTo?.(farRoom)) return [...groups, farRoom]
  return [...groups, m.from, ...known.answersPlea?.(m) ? [duty] : []] // a dispatcher may sit at no position
}

export function chatOfCall(c: Pick<CallRecord, 'from' | 'to' | 'position'>, me: Num): Num {
  const other = c.from === me ? c.to : c.from
  return !other || c.position ? dutyRoom(me) : other
}

/**
 * Sorts messages by their arrival, so that one that was long on its way is at the end, where the user looks. Those of
 * one site keep the order in which they were written, or an order could follow its own correction.
 */
function byArrival(entries: Entry[]): Entry[] {
  const latest = new Map<number, number>()
  return entries.sort((a, b) => a.message!.hlc - b.message!.hlc || a.message!.seq - b.message!.seq).map((entry) => {
    const site = siteOf(entry.message!.from)
    latest.set(site, Math.max(latest.get(site) ?? 0, entry.message!.seq))
    return { entry, place: latest.get(site)! }
  }).sort((a, b) => a.place - b.place).map((x) => x.entry)
}

/** Speech and calls go between the messages by their time. */
export function inOrder(entries: Entry[]): Entry[] {
  const messages = byArrival(entries.filter((e) => e.message))
  const others = entries.filter((e) => !e.message).sort((a, b) => a.at - b.at)
  const all: Entry[] = []
  for (const m of messages) {
    while (others.length && others[0].at < (m.came ?? m.at)) all.push(others.shift()!)
    all.push(m)
  }
  return [...all, ...others]
}
