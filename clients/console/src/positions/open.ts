import { useDeliveries } from '../delivery/store'
import { textOf } from '../messages/text'
import { usePlans } from '../plans/store'
import { useQueue } from '../queue/store'
import { isTakenAtDesk } from '../record/inbox'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { title } from '../situation/words'
import { now, stamp } from '../ui/time'
import { all, get } from '../wire/http'
import type { Handover, Message, Num, Position, RunStep, Status, UnopenedThread } from '../wire/types'

/** The number of recent messages that are searched for those that the position has sent, or a group must sign for. */
const SEARCH_LIMIT = 1000

const DAY_MS = 24 * 3600e3

/** Whether the next shift must know who lacks a message, although nobody is asked to sign for it. */
const recentAndUrgent = (m: Message): boolean =>
  !['routine', 'priority'].includes(m.precedence) && now.value - m.at < DAY_MS

/** Loads messages that need signatures, and the position's urgent ones, with their receipts and groups' members. */
export async function loadSigning(position: Position): Promise<Message[]> {
  const record = useRecord()
  const own = [position.number, record.people.get(position.occupant ?? '') ?? []].flat()
  const lists = await Promise.all([
    record.loadMessages({ limit: 200 }, SEARCH_LIMIT), record.loadMessages({ to: position.number, limit: 200 }, 200),
    ...own.map((to) => all<Message>(`/messages?to=${to}&unsigned=1`)),
  ])
  const wanted = (m: Message) => !m.expired && (m.sign || (m.from_position === position.number && recentAndUrgent(m)))
  const found = [...new Map(lists.flat().filter(wanted).map((m) => [m.id, m])).values()]
  await Promise.all([...new Set(found.flatMap((m) => m.to))].filter((n) => record.groups.has(n)).map((n) => record.needMembers(n)))
  await Promise.all(found.map((m) => record.loadReceipts(m.id)))
  await useDeliveries().load(found.map((m) => m.id))
  const plans = usePlans()
  // Load the steps of ended runs too. Otherwise the message of an answered or cancelled task stays listed.
  const ended = [...plans.runs.values()].filter((r) => found.some((m) => m.at >= r.started && m.at <= (r.ended ?? 0)))
  await Promise.allSettled(ended.map((r) => plans.loadRun(r.id)))
  return found.sort((a, b) => a.at - b.at)
}

/** The plan's task step that sent this message, if any. */
function taskOf(m: Message): RunStep | undefined {
  const plans = usePlans()
  const steps = [...plans.runs.keys()].flatMap(plans.stepsOf)
  return steps.find((s) => s.step.kind === 'task' && s.result.objects?.includes(m.id))
}

/** Those whose signature is still awaited. An answer to a task will do, and a cancelled task needs none. */
function awaitedFrom(m: Message): Num[] {
  const task = taskOf(m)
  if (task?.state === 'cancelled' || task?.state === 'skipped') return []
  const summary = useDeliveries().summaries.get(m.id)
  const unconfirmed = summary?.unconfirmed ?? summary?.unreached.flatMap((u) => u.unit ?? []) ?? [] // 0.4 names only those
  return unconfirmed.filter((n) => !task?.result.asked?.some((a) => a.number === n && a.answered))
}

/** Whether the sheet has a message already, in its matter or as an order. */
const isListed = (m: Message): boolean =>
  !!useQueue().itemOf(m.id) || [...useRecord().rollcalls.values()].some((r) => r.message === m.id && !r.end)

/** Messages that the position or its occupant still has to sign for. */
export function toSign(list: Message[], position: Position): Message[] {
  const record = useRecord()
  const own = [position.number, record.people.get(position.occupant ?? '') ?? 0]
  const sentByUs = (m: Message) => own.includes(m.from) || m.from_position === position.number
  const asksUs = (m: Message) => m.to.some((to) => own.some((n) => to === n || record.members.has(`${to}/${n}`)))
  const signedByUs = (m: Message) => own.some((n) => record.receipts.get(m.id)?.get(n)?.state === 'signed'
    || record.rollcalls.get(m.order ?? '')?.called.some((e) => e.unit === n && e.state === 'answered'))
  return list.filter((m) => !sentByUs(m) && asksUs(m) && !signedByUs(m) && !isTakenAtDesk(m) && !isListed(m))
}

/** The names of those who haven't signed for a message, or haven't got one that needs no signature. */
export const awaitedNames = (m: Message): string[] => (m.sign
  ? awaitedFrom(m).map(useRecord().nameOf)
  : (useDeliveries().summaries.get(m.id)?.unreached ?? []).map((u) => u.name))

/** Messages sent by the position that somebody lacks, or hasn't signed for. Orders have a part of their own. */
export const unsignedOf = (list: Message[], position: Position): Message[] =>
  list.filter((m) => m.from_position === position.number && !m.order && awaitedNames(m).length > 0 && !isListed(m))

/** The nodes, sites, gateways and links that don't work, as the top bar names them. */
export async function failures(): Promise<string[]> {
  if (!useSession().has('see_status')) return []
  return ((await get<Status>('/status')).faults ?? []).map(title)
}

/** The server's note when it frees a position whose page is gone. It is of no use to the next shift. */
const AUTO_LEAVE_NOTE = '页面已断开，自动离席' // "page disconnected, left automatically"

/** The notes of the last shift, newest first. A broken link frees the position, but doesn't end a shift. */
export function notes(list: Handover[]): Handover[] {
  const newest = [...list].sort((a, b) => b.at - a.at)
  const lastOccupant = newest[0]?.to || newest[0]?.from
  const end = newest.findIndex((h) => h.from && h.from !== lastOccupant)
  return newest.slice(0, end < 0 ? undefined : end).filter((h) => h.note && h.from && h.note !== AUTO_LEAVE_NOTE)
}

export interface Unopened { from: Num; line: string }

/** The last day's messages to positions and dispatchers that no dispatcher has read, a line for each writer. */
export async function unopened(): Promise<Unopened[]> {
  if (!useSession().has('talk_anywhere')) return []
  const record = useRecord()
  const threads = await all<UnopenedThread>('/unopened-threads')
  const messages = [...record.messages.values()]
  return threads.flatMap(({ from, to, seq, latest, count }) => {
    if (!from || now.value - latest >= DAY_MS) return []
    const own = messages.filter((m) => m.from === from && m.to.includes(to) && m.seq <= seq)
      .sort((a, b) => b.seq - a.seq).slice(0, count)
    const [last, left] = [own.find((m) => !isListed(m)), count - own.filter(isListed).length]
    const line = `${stamp(last?.at ?? latest)} · ${record.nameOf(from)} → ${record.nameOf(to)}（${left}）：`
    return left ? { from, line: line + (last ? textOf(last) : '') } : []
  })
}
