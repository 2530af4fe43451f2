import { i18n } from '../i18n'
import { span } from '../ui/time'
import type { Report, ReportChain } from '../wire/types'
import type { Due } from './next'
import { isCutOff, type Unarrived } from './unarrived'

const { t, te } = i18n.global

/** Translates a key of the report form. Another site may send unknown keys, which yield `otherwise`. */
export const word = (list: string, key: string, otherwise = key): string =>
  (/^\w+$/.test(key) && te(`reports.form.${list}.${key}`) ? t(`reports.form.${list}.${key}`) : otherwise)
export const stageWord = (r: Pick<Report, 'stage' | 'number'>): string => word('stage', r.stage) + (r.number ? ` ${r.number}` : '')
/** How far a chain has come, while nothing is due. */
export const progress = (c?: ReportChain): string => {
  const unfinishedKey = c?.sent ? 'reports.sent' : 'reports.not_due'
  return t(c?.final ? 'reports.finished' : unfinishedKey, { n: c?.sent })
}
/** Says that a report hasn't reached the parent site, why, and what to do. */
export function notArrived(x: Unarrived): string {
  const words = { stage: stageWord(x), to: x.to_name ?? '' }
  if (!x.to) return t('reports.paper_unconfirmed', words)
  return t(isCutOff(x) ? `reports.unarrived_${x.delivery!.unreached[0].reason}` : 'reports.unarrived', words)
}
/** The deadline of a report runs until it arrives. */
export const deadlineOf = (x: Unarrived): Due | undefined =>
  (x.due ? { what: x.stage === 'first' ? 'first' : 'follow_up', at: x.due } : undefined)
export const countdown = (due: Due, now: number): string =>
  t(due.at >= now ? 'reports.left' : 'reports.over', { what: t(`reports.due_${due.what}`), span: span(Math.abs(due.at - now)) })
