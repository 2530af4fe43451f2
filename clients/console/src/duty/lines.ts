import { firstPress } from '../alerts/presses'
import { alertWords } from '../alerts/words'
import { ofZone, senderName } from '../alerts/zone'
import { isOutgoing, resultOf } from '../calls/direction'
import { inWords, reachWords } from '../delivery/summary'
import { i18n } from '../i18n'
import { confirmed, groupsOf, how, missing, totalsOf } from '../groups/orders'
import { levelText, overdueText } from '../ledger/lines'
import { withTwins } from '../messages/own'
import { textOf } from '../messages/text'
import { isTakenAtDesk } from '../record/inbox'
import { useRecord } from '../record/store'
import { nameWithSite } from '../sites/person'
import { clock, day, span, stamp } from '../ui/time'
import { cameLate, minute, word } from '../warnings/words'
import { callOffNote, systemNotes } from './note_texts'
import type {
  Alert, AlertState, CallRecord, Entry, Handover, IncidentChange, IncidentInfo, IncidentThing, ItemKind, LoggedNotice, Message,
  Num, Receipt, RollCall, RollEntry, ShiftLog, Shortfall,
} from '../wire/types'

/** What happened at a position during a period, or in an incident. */
export type Happenings = Partial<ShiftLog & IncidentInfo>

/** One line of the log, as the page and the exported table show it. */
export interface Line {
  at: number; kind: string; text: string; by: string; id: string
  /** The object of this line, so that it can be filed under an incident. */
  thing?: IncidentThing
  /** A corrected entry is struck through and stands before its correction. */
  struck?: boolean
  entry?: Entry
}

/** Lists everything in order of time. A correction directly follows its entry. */
export function linesOf(h: Happenings): Line[] {
  const { t } = i18n.global
  const record = useRecord()
  /** Makes a line. Only a line with an `itemKind` can be filed under an incident. */
  const line = (kind: string, at: number, id: string, by: string | undefined, text: string, itemKind?: ItemKind): Line =>
    ({ kind, at, id: kind + id, by: record.personAt(by, at), text: text.replace(/\s+/g, ' ').trim(), thing: itemKind && { kind: itemKind, key: id } })
  /** Taking and ending have lines of their own, since they may fall into a later shift. */
  function alertLines(a: Alert): Line[] {
    const kind = ofZone(a) ? 'zone' : 'alert'
    const step = (state: AlertState, at?: number, by?: string) => (at ? [line(kind, at, `${a.id} ${state}`, by, stepText(a, state))] : [])
    return [
      line(kind, a.raised, a.id, a.by, alertText(a), 'alert'),
      ...step('acknowledged', a.acked_at, a.acked_by), ...step('cleared', a.cleared_at, a.cleared_by),
    ]
  }
  const entries = h.entries ?? []
  const lines = [
    ...(h.messages ?? []).map((m) => (m.outside
      ? line('outside', m.at, m.id, m.outside.read_by, outsideText(m), 'message')
      : line('message', m.at, m.id, m.by, messageText(m, h.receipts ?? []), 'message'))),
    ...(h.alerts ?? []).flatMap(alertLines).filter((l) => l.at >= (h.from ?? 0) && l.at < (h.to ?? Infinity)),
    ...(h.calls ?? []).map((c) => line('call', c.start, c.id, c.by, callText(c), 'call')),
    ...(h.roll_calls ?? []).map((r) => line(r.order ? 'order' : 'roll_call', r.start, r.id, r.by, rollText(r, h), 'order')),
    ...(h.exercises ?? []).map((x) => line('exercise', x.at, `${x.id}${x.ended ? ' end' : ''}`, x.by,
      `${t(x.ended ? 'exercise.stop' : 'exercise.start')}：${x.name}`)),
    ...(h.notices ?? []).map((x) => ({
      ...line(x.kind === 'call_list' ? x.kind : 'warning', x.at, x.id, x.by, noticeText(x)), by: record.issuerOf(x.by),
    })),
    ...(h.overdue ?? []).map((x) => line('overdue', x.people[0].at, x.notice, 'system', overdueText(x))),
    ...(h.levels ?? []).map((x) => line('response', x.change.at, `${x.run} ${x.change.at} ${x.change.level}`,
      x.change.by, levelText(x))),
    ...(h.shortfalls ?? []).map((x) => line('shortfall', x.at, x.id, x.by, shortfallText(x))),
    ...(h.handovers ?? []).map((x) => line('handover', x.at, x.id, x.to || x.from, handoverText(x))),
    ...(h.bursts ?? []).map((b) => line('burst', b.start, b.id, undefined,
      `${b.name || record.nameAt(b.talker, b.start)} → ${(b.groups ?? []).map(record.nameOf).join('、')} ${span(b.duration_ms)}`,
      'burst')),
    ...(h.conferences ?? []).map((c) => line('conference', c.start, c.id, c.by,
      `${c.name}${c.end ? ` ${t('duty.until', { at: clock(c.end) })}` : ''}`, 'conference')),
    ...(h.logins ?? []).map((l) => line('login', l.at, `${l.at}${l.user}`, l.user, `${t(`duty.${l.action}`)} ${l.from ?? ''}`)),
    ...entries.map((e) => ({ ...line(e.kind, e.at, e.id, e.by, entryText(e), 'entry'), struck: !!e.corrected, entry: e })),
  ]
  const things = [...h.messages ?? [], ...h.alerts ?? [], ...h.calls ?? [], ...h.roll_calls ?? [], ...h.bursts ?? [], ...entries]
  const exerciseIDs = new Set(things.filter((x) => x.exercise).map((x) => x.id))
  // The exercise's mark is part of the text, so that no print or table can lose it.
  for (const l of lines) if (l.thing && exerciseIDs.has(l.thing.key)) l.text = t('warnings.drill') + l.text
  const entryByID = new Map(entries.map((e) => [e.id, e]))
  /** A correction is sorted by the time of the original entry. */
  const sortTime = (l: Line): number => {
    let e = l.entry
    while (e?.corrects && entryByID.has(e.corrects)) e = entryByID.get(e.corrects)
    return e?.at ?? l.at
  }
  return lines.sort((a, b) => sortTime(a) - sortTime(b) || a.at - b.at)
}

function messageText(m: Message, receipts: Receipt[]): string {
  const { t } = i18n.global
  const nameOf = (n: Num) => useRecord().nameAt(n, m.at)
  const words = `${nameOf(m.from)} → ${m.to.map(nameOf).join('、')}：${textOf(m) || t('messages.files')}`
  const mark = m.plea ?? m.unclear
  const summary = mark ? `${words} · ${readerText(mark.read_by)}` : words
  if (!m.sign || isTakenAtDesk(m)) return summary // nobody has to sign for it
  if (m.order && !m.calls_off) return summary // the order's own line has its one count
  const signed = receipts.filter((r) => r.message === m.id && r.state === 'signed')
  const names = signed.map((r) => `${nameOf(r.recipient)} ${clock(r.steps.find((s) => s.state === 'signed')?.at ?? m.at)}`).join('、')
  return `${summary} · ${signed.length ? t('duty.signed', { n: signed.length, names }) : t('duty.unsigned')}`
}

/** A text by SMS, satellite telephone or Beidou. The text itself carries a label with the sender's number. */
function outsideText({ outside, text }: Message): string {
  const { t } = i18n.global
  return `${outside?.name || t('queue.stranger')}：${text} · ${readerText(outside?.read_by)}`
}

function readerText(user: string | undefined): string {
  const { t } = i18n.global
  return user ? t('duty.text_read', { who: useRecord().personOf(user) }) : t('duty.text_unread')
}

const callerOf = (a: Alert): string => nameWithSite(a.unit, useRecord().nameAt(a.unit, a.raised))

function alertText(a: Alert): string {
  const { t } = i18n.global
  const words = alertWords.value
  return [
    ...(ofZone(a) || a.carries ? [a.carries && senderName(a), a.text] : [
      callerOf(a), a.text && textOf({ text: a.text }), a.presses && words.presses(a.presses),
      firstPress(a) !== a.raised && words.first(clock(firstPress(a))),
    ]),
    a.state === 'raised' && t('alerts.state.raised'),
  ].filter(Boolean).join(' · ')
}

function stepText(a: Alert, state: AlertState): string {
  const { t } = i18n.global
  const sender = a.carries ? senderName(a) : callerOf(a)
  const subject = ofZone(a) ? a.text : sender
  const result = state === 'cleared' && a.result ? ` · ${t('duty.came_to', { result: a.result })}` : ''
  return `${a.exercise ? t('warnings.drill') : ''}${subject}（${stamp(a.raised)}）· ${t(`alerts.state.${state}`)}${result}`
}

function callText(c: CallRecord): string {
  const nameOf = (n?: Num) => useRecord().nameAt(n, c.start)
  const length = c.answered ? ` ${span(c.end - c.answered)}` : ''
  const called = isOutgoing(c) ? c.to : (c.position ?? c.to)
  return `${c.from_name || nameOf(c.from)} → ${c.to_digits || nameOf(called)} ${resultOf(c)}${length}`
}

/**
 * A roll-call or an order with its whole list, because the log is printed and signed. `r.order` is the
 * order's text; a roll-call has none.
 */
function rollText(r: RollCall, h: Happenings): string {
  const { t } = i18n.global
  const record = useRecord()
  const name = (x: RollEntry) => nameWithSite(x.unit, x.name || record.nameAt(x.unit, r.start))
  const [answered, totals] = [confirmed(r), totalsOf(r)]
  const awaitsTurn = (x: RollEntry) => !r.order && x.state !== 'silent'
  const unanswered = missing(r).filter((x) => !awaitsTurn(x))
  const pending = missing(r).filter(awaitsTurn)
  const notCalled = (x: RollEntry) => (x.absent && !r.order ? `（${t('roll.not_called')}）` : '')
  // These people confirmed the order's signal by a key, but gave no receipt for its text.
  const signalOnly = h.signal_only?.find((x) => x.order === r.id)?.names.join('、')
  // How a person confirmed an order, and which user noted it.
  const means = (x: RollEntry) => (r.order ? `（${t(`duty.by_${how(x).by}`, { who: record.personAt(how(x).user, r.start) })}）` : '')
  return [
    [r.order, groupsOf(r).map(record.nameOf).join('、')].filter(Boolean).join(' · '),
    answered.length && t(r.order ? 'log.confirmed' : 'log.answered', {
      n: totals.confirmed,
      all: totals.meant,
      names: answered.map((x) => `${name(x)} ${clock(x.at ?? r.start)}${means(x)}`).join('、'),
    }),
    unanswered.length && t(r.order ? 'log.unconfirmed' : 'log.unanswered', {
      n: unanswered.length,
      names: unanswered.map((x) => name(x) + notCalled(x)).join('、'),
    }),
    pending.length && t(r.end ? 'log.cut_off' : 'log.pending', { n: pending.length, names: pending.map(name).join('、') }),
    totals.reporters && t('order.moved', { n: totals.moved ?? 0 }),
    signalOnly && t('duty.signal_only', { names: signalOnly }),
  ].filter(Boolean).join(' · ')
}

function noticeText(x: LoggedNotice): string {
  const { t } = i18n.global
  const issued = x.issued && cameLate(x.issued, x.at) ? t('warnings.issued_at', { at: minute(x.issued) }) : ''
  const what = x.kind === 'call_list' ? x.title : `${word('kind', x.kind)}${issued} ${x.title}`
  const { listed, withheld = 0 } = x.tally
  return [
    (x.exercise ? t('warnings.drill') : '') + what, t('duty.tally', { ...x.tally, listed: listed - withheld }),
    withheld && t('warnings.withheld', { n: withheld }),
  ].filter(Boolean).join(' · ')
}

/** A shortfall lists those whom an order, a warning or a call list hasn't reached. */
function shortfallText(x: Shortfall): string {
  const words = reachWords.value.log
  const byReason = new Map<string, string[]>()
  for (const u of x.unreached) {
    const reason = u.obstacle ? word('unreached', u.obstacle) : inWords(u).reason
    if (!byReason.has(reason)) byReason.set(reason, [])
    byReason.get(reason)?.push(inWords(u).name)
  }
  const names = [...byReason].map(([reason, people]) => `${people.join('、')}（${reason}）`)
  if (x.more) names.push(words.more(x.more)) // how many the server left out
  return `${x.exercise ? i18n.global.t('warnings.drill') : ''}${words.of[x.kind] ?? x.kind} ${x.title}：${names.join('；')}`
}

/**
 * `from` is the user who left the position, and `to` the user who took it. If both are the same user,
 * that user only left a note.
 */
function handoverText(h: Handover): string {
  const { t } = i18n.global
  const personOf = useRecord().personOf
  if (h.from && h.from === h.to) return t('duty.note_left', { note: h.note ?? '' })
  if (!h.to) return `${t('duty.left')} ${h.note ?? ''}`
  return `${h.from ? t('duty.took_from', { who: personOf(h.from) }) : t('duty.sat_down')} ${h.note ?? ''}`
}

function entryText(e: Entry): string {
  const { t } = i18n.global
  const nameOf = useRecord().nameOf
  const c: Partial<IncidentChange> = e.change ?? {}
  switch (e.kind) {
    // A patch of groups began or ended.
    case 'patched': case 'parted': return `${e.text}：${(e.groups ?? []).map(nameOf).join(' + ')}`
    case 'incident': {
      const what = [
        c.state && t(`duty.did_${c.state}`), c.place && t('duty.at_place', { place: c.place }), c.level && t(`duty.level_${c.level}`),
        c.result && t('duty.came_to', { result: c.result }),
      ]
      return `${e.text} · ${what.filter(Boolean).join('，') || t('duty.renamed')}`
    }
    default: return noteText(e)
  }
}

/** Our own notes are in the reader's language. The note of a call-off has the time that its order names. */
function noteText(e: Entry): string {
  if (e.by === 'system') return withTwins(e.text, systemNotes)
  const callsOff = [...useRecord().rollcalls.values()].some((r) => r.called_off === e.at)
  return callsOff ? withTwins(e.text, callOffNote) : e.text
}

export function kindName(kind: string): string {
  const { t, te } = i18n.global
  if (kind === 'shortfall') return reachWords.value.log.kind
  return te(`duty.kind_${kind}`) ? t(`duty.kind_${kind}`) : t(`log.${kind}`)
}

/** The same lines as a table, with full dates for later readers. */
export function rowsOf(lines: Line[]): string[][] {
  const { t } = i18n.global
  const text = (l: Line) => {
    if (l.struck) return t('duty.struck', { text: l.text })
    return l.entry?.corrects ? t('duty.correction') + l.text : l.text
  }
  return [
    [t('duty.beijing'), t('log.kind'), t('log.what'), t('duty.by')], ...lines.map((l) => [`${day(l.at)} ${clock(l.at)}`, kindName(l.kind), text(l), l.by]),
  ]
}
