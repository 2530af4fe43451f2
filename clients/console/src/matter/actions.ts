import { waysTo } from '../alerts/actions'
import type { Reach } from '../alerts/reach'
import { callerID, useCalls } from '../calls/store'
import { useDuty } from '../duty/store'
import { i18n } from '../i18n'
import { useMessages } from '../messages/store'
import { callPerson } from '../people/call'
import { openDialog } from '../queue/dialog'
import { some, type Action, type Matter } from '../queue/matter'
import { useRecord } from '../record/store'
import { showChain } from '../reports/report_rows'
import { useSession } from '../session/store'
import { go } from '../ui/view'
import type { QueuePart } from '../wire/types'
import { canEnd, messageOf, pass, take } from './deeds'
import EndDialog from './EndDialog.vue'
import type { OpenMatter } from './open'
import PassDialog from './PassDialog.vue'
import { alertOf, needOf, reportOf, senderOf } from './words'

const { t } = i18n.global

/** Opens a text's thread. A plea that was sent to another person is answered to its writer. */
export function reply(p: QueuePart): Action {
  const [messages, m] = [useMessages(), messageOf(p)]
  function run(): void {
    const thread = m && messages.threadsOf(m)[0]
    messages.open(thread === undefined || useRecord().units.has(thread) ? p.unit ?? m?.from : thread)
    go('messages')
  }
  return { label: t(p.kind === 'call_off' ? 'queue.open' : 'messages.help_open'), testid: 'help-open', run }
}

/** Returns the first missed call that has a number. */
export function callBack(parts: QueuePart[]): Action | undefined {
  const missed = parts.filter((p) => p.kind === 'missed_call' && !p.over)
  const p = missed.find(({ unit, who = '' }) => unit || callerID(who))
  return p && {
    label: missed.length > 1 ? t('queue.call_back', { who: senderOf(p) }) : t('calls.back'), testid: 'missed-back',
    run: () => useCalls().place({ ...p.unit ? { to: p.unit } : { digits: callerID(p.who ?? '') }, real: !p.exercise }),
  }
}

/** What can be done for the matter's person or incident, the most useful first. */
function helpFor(x: OpenMatter, reach?: Reach): Action[] {
  const [alert, incident] = [alertOf(x), reportOf(x)?.incident]
  const text = x.parts.find((p) => p.object === 'message')
  const ofAlert = alert && reach ? waysTo(alert, reach) : []
  if (incident) {
    return [
      { label: t('queue.open'), testid: 'reports-waiting', run: () => showChain(incident) },
      { label: t('duty.log'), run: () => { useDuty().shown = incident } }, ...ofAlert,
    ]
  }
  const answer = text && reply(text)
  if (alert && !alert.carries) return some(...ofAlert, answer, callBack(x.parts))
  const person = x.parts.find((p) => p.unit && !p.outside && p.object !== 'alert')?.unit
  const call = person && { label: t('people.call'), run: () => callPerson(person, !x.lead.exercise) }
  return some(...needOf(x) ? [call, answer] : [answer, call], callBack(x.parts), ...ofAlert)
}

function takeAction(x: OpenMatter): Action {
  const [alert, report] = [alertOf(x), reportOf(x)]
  const testid = report ? 'report-take' : alert ? `alert-${alert.id}-ack` : needOf(x) ? 'need-handled' : 'outside-read'
  function run(): Promise<void> {
    if (report?.incident && report.unread) showChain(report.incident) // what is taken is then in sight, whole
    return take(x)
  }
  return x.waits ? { label: t('queue.take'), testid, run } : { label: t('matter.read'), testid: 'matter-read', run }
}

/** A matter is taken first, and what is new is read. A colleague's matter has no next action for this desk. */
export function actionsOf(x: OpenMatter, reach?: Reach): Pick<Matter, 'next' | 'actions'> {
  const [session, alert, help] = [useSession(), alertOf(x), helpFor(x, reach)]
  // A unit sees its group's alerts, but only dispatchers can take or end them.
  if (!session.has('talk_anywhere')) return x.waits ? { actions: help } : { next: help.at(0), actions: help.slice(1) }
  if (x.waits || x.settled) return { next: takeAction(x), actions: help }

  const isOwn = !x.taker || x.taker === session.name
  const props = { part: x.lead.key }
  const close = canEnd(x) && {
    label: t('queue.close'), testid: alert ? `alert-${alert.id}-clear` : 'matter-end', ends: true,
    run: () => openDialog(EndDialog, props),
  }
  const change = x.state && (isOwn
    ? { label: t('matter.pass'), testid: 'matter-pass', run: () => openDialog(PassDialog, props) }
    : { label: t('matter.take_over'), testid: 'matter-take-over', run: () => pass(x) })
  const next = x.unread.length ? takeAction(x) : isOwn ? help.shift() : undefined
  const inSight = help.splice(0, isOwn ? 2 : 1)
  return { next, actions: isOwn ? some(...inSight, close, change, ...help) : some(...inSight, change, close, ...help) }
}
