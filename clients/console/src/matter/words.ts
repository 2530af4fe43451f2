import { takenWords } from '../alerts/history'
import { firstPress } from '../alerts/presses'
import { titleOfAlert } from '../alerts/row'
import { ofZone } from '../alerts/zone'
import { i18n } from '../i18n'
import { foldCopies } from '../messages/copies'
import { useOutside } from '../messages/outside'
import { inReadersLanguage } from '../messages/own'
import { textOf } from '../messages/text'
import { dotted, kindName, some } from '../queue/matter'
import { callerName } from '../radios/owners'
import { pastName } from '../record/label'
import { useRecord } from '../record/store'
import { figuresOf } from '../reports/figures'
import type { Alert, MatterHandling, MatterResult, QueuePart } from '../wire/types'
import { messageOf } from './deeds'
import type { OpenMatter } from './open'

const { t } = i18n.global

export function senderOf(p: QueuePart): string {
  const m = messageOf(p)
  const who = p.object === 'call' && p.who ? callerName(p.who) : p.who
  const former = p.object === 'message' && !p.outside && pastName(useRecord().pastNames.get(p.unit ?? 0), p.since)
  return m ? useOutside().senderOf(m) : former || who || p.number || t('queue.stranger')
}

/** Names each sender of some parts once, the latest first. A renamed person has the name of their latest part. */
export function sendersOf(said: QueuePart[]): string[] {
  const isSame = (p: QueuePart, q: QueuePart) =>
    p === q || (!!p.unit && p.unit === q.unit && p.matter === q.matter && p.number === q.number)
  const latestFirst = [...said].reverse()
  return [...new Set(latestFirst.filter((p) => latestFirst.find((q) => isSame(p, q)) === p).map(senderOf))]
}

export function wordsOf(p: QueuePart): string {
  if (p.object === 'call') return kindName(p)
  const m = messageOf(p)
  return textOf({ text: p.words ?? m?.text ?? '', calls_off: m?.calls_off }) || m?.attachments?.[0]?.name || ''
}

/** A matter's texts and missed calls, the earliest first. A plea's copy to a group is left out. */
export function saidIn({ parts }: OpenMatter): QueuePart[] {
  const said = parts.filter((p) => p.object === 'call' || (p.object === 'message' && p.kind !== 'call_off'))
  const originals = foldCopies(said.flatMap((p) => messageOf(p) ?? []))
  return said.filter((p) => !messageOf(p) || originals.has(messageOf(p)!)).sort((a, b) => a.since - b.since)
}

/** The alert that a row tells of: a person's own, or else one from another site. */
export function alertOf({ alerts, parts }: OpenMatter): Alert | undefined {
  const listed = alerts.filter((a) => parts.some((p) => p.key === a.id))
  return listed.find((a) => !a.carries) ?? listed.at(0)
}

export const reportOf = (x: OpenMatter): QueuePart | undefined => x.parts.find((p) => p.object === 'report')
export const needOf = (x: OpenMatter): QueuePart | undefined => x.parts.find((p) => p.kind === 'support' && !p.over)

export function titleOf(x: OpenMatter): string {
  const [alert, report] = [alertOf(x), reportOf(x)]
  if (report || x.lead.kind === 'call_off') return dotted(kindName(x.lead), (report ?? x.lead).words)
  if (alert && (!alert.carries || x.parts.every((p) => p.object === 'alert'))) return titleOfAlert(alert)
  // A phone sends a plea with the status "needs support".
  const named = needOf(x) ?? x.parts.find((p) => p.kind === x.lead.kind && !p.carrier) ?? x.lead
  return dotted(kindName(named), senderOf(named))
}

/** What a matter is about, apart from its listed texts. */
export function causeOf(x: OpenMatter): string {
  const [alert, report, said] = [alertOf(x), reportOf(x), saidIn(x)]
  if (x.lead.kind === 'call_off') return t('matter.lacking', { sites: x.lead.who ?? '' })
  if (report) return said.length ? '' : dotted(...figuresOf(x), report.who)
  // Each device of a person has its own alert, and any of them may have the address.
  const alerts = x.alerts.filter((a) => a === alert || !a.carries).sort((a, b) => firstPress(a) - firstPress(b))
  const texts = alert ? alerts.map((a) => a.text) : [x.parts.find((p) => p.object === 'alert')?.words]
  const lines = some(...texts).flatMap((text) => text.split('\n')).filter((line) => !said.some((p) => p.words === line))
  return inReadersLanguage({ text: (alert && ofZone(alert) ? lines.reverse() : lines).join('\n') })
}

/** All its words on one line, the latest first. */
export function gistOf(x: OpenMatter): string {
  const heading = `${reportOf(x)?.words}：` // the text that announces casualties has their figures after this
  const said = saidIn(x).reverse().map((p) => wordsOf(p).split(heading).at(-1))
  return dotted(...new Set([...said, causeOf(x)]))
}

export const resultWords = ({ by, text }: Omit<MatterResult, 'at'>): string =>
  some(t('matter.ended_by', { by: useRecord().personOf(by) }), text).join('：')

const belowWords = ({ by, ended, result }: MatterHandling): string => (ended
  ? resultWords({ by, text: result })
  : t('queue.handled_below', { by: useRecord().personOf(by) }))

/** Who answers for it, or what has come of it, here and at the sites that have reported it. */
export function handlingOf(x: OpenMatter): string {
  const own = x.settled ? x.results!.map(resultWords) : [x.taker && takenWords(x.taker)]
  return dotted(...own, ...(x.below ?? []).map(belowWords))
}
