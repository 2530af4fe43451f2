import { watch } from 'vue'
import { now, stamp } from '../ui/time'
import type { Alert, ID, Message, Num, Report } from '../wire/types'
import { useAccount } from './account'
import { useAsked } from './asked'
import { useFeed } from './feed'
import type { Task } from './outbox/item'
import { useOutbox } from './outbox/store'
import { useReporting } from './reporting'

const FROM_EXERCISE = '（请核实：演练期间发出，演练结束后才收到）'

/** A repeated call gets a new time and no mark, so its text tells dispatchers both. */
const repeatNote = (at: number, exercise?: string): string =>
  `（站点恢复后重发，原发于 ${stamp(at)}）${exercise ? FROM_EXERCISE : ''}`

/**
 * A unit's open calls for help, as tasks that send them again. They keep their IDs, so they aren't doubled at a
 * site that still has them. An alert that a dispatcher has taken and left marked belongs to its exercise.
 */
function openCalls(unit: Num, alerts: Alert[], messages: Message[]): [ID, Task][] {
  const open = alerts.filter((a) => a.unit === unit && (a.state === 'raised' || (a.state === 'acknowledged' && !a.exercise)))
  const unread = messages.filter((m) => m.from === unit && m.plea && !m.plea.read_by && m.text)
  return [
    ...open.map(({ id, group, lat, lon, raised, exercise }): [ID, Task] =>
      [id, { kind: 'alert', group, lat, lon, text: repeatNote(raised, exercise) }]),
    ...unread.map(({ id, to, text, precedence, at, exercise }): [ID, Task] =>
      [id, { kind: 'message', to, text: text + repeatNote(at, exercise), precedence, files: 0, fit: false }]),
  ]
}

const REPEAT_REPORTS_MS = 24 * 3600e3

/** The last day's real reports, the oldest first. The phone no longer has their photos. */
const recentReports = (sent: Report[]): [ID, Task][] => sent
  .filter((r) => !r.exercise && now.value - r.at < REPEAT_REPORTS_MS).reverse()
  .map(({ id, thread, stage, form, at }) => [id, {
    kind: 'report', thread: thread ?? id, stage,
    form: { ...form, photos: undefined, text: (form.text ?? '') + repeatNote(at) },
  }])

/** A restored site has lost what this phone told it after the backup, so the phone repeats what matters. */
export function repeatAfterRestore(): void {
  const [account, asked, feed, outbox] = [useAccount(), useAsked(), useFeed(), useOutbox()]
  const reporting = useReporting()
  watch(() => feed.incarnation, (_, before) => {
    if (!before) return
    const { alerts, messages } = feed.dropped
    const tasks = [...openCalls(account.unit, alerts, messages), ...recentReports(reporting.sent)]
    for (const [id, task] of tasks) void outbox.write(task, undefined, id)
    asked.forget()
  }, { flush: 'sync' })
}
