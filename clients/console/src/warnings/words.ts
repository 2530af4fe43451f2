import { peerWordsOf } from '../gateways/why'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { stamp } from '../ui/time'
import type { Attempt, Notice, Proof } from '../wire/types'

const { t, te } = i18n.global

/** Translates one of the server's keywords, or returns it unchanged if there is no text for it. */
export const word = (section: string, name: string): string => (te(`warnings.${section}.${name}`) ? t(`warnings.${section}.${name}`) : name)

/** The means of a proof or an attempt, with the gateway, the group or the dispatcher. */
export function meansOf({ means, via }: Proof | Attempt): string {
  const record = useRecord()
  function viaName(): string {
    if (!via) return ''
    if (means === 'operator') return record.personOf(via)
    if (means === 'radio') return record.nameOf(Number(via)) || via
    return word('via', via)
  }
  return [word('means', means), viaName()].filter(Boolean).join(' ')
}

export const outcomeOf = (a: Attempt): string => word('outcome', a.outcome ?? 'under_way')

/** Why an attempt has failed, in the page's language, with the other system's own words. */
export function failureOf({ reason = '', outcome, detail }: Attempt): string {
  const known = [`warnings.failure.${reason}`, `reason.${reason}`].find((key) => reason && te(key))
  const failure = known ? t(known) : word('failure', outcome === 'postponed' ? 'gateway_down' : 'other')
  const words = peerWordsOf(detail)
  return words ? `${failure}（${words}）` : failure
}

/** An attempt's outcome, with the reason if something went wrong. */
export function resultOf(a: Attempt): string {
  const failure = (a.reason || a.outcome === 'failed') && failureOf(a)
  const note = a.outcome === 'confirmed' && a.detail // a figure that was keyed, but not ended
  const result = [outcomeOf(a), failure, note].filter(Boolean).join('：')
  return a.old_numbers ? t('warnings.old_numbers', { result }) : result
}

/** A time without its seconds. */
export const minute = (ms: number): string => stamp(ms).slice(0, -3)

/** A notice's kind and time. A site above may get a warning hours after its issue, when somebody is overdue. */
export function whenIssued(n: Notice): string {
  const sent = Date.parse(n.warning?.id?.sent ?? '')
  if (!cameLate(sent, n.at)) return `${minute(n.at)} ${word('kind', n.kind)}`
  return `${minute(sent)} ${word('kind', n.kind)} · ${t('warnings.got_at', { at: minute(n.at) })}`
}

/** Whether this site got a message at least a minute after it was issued. */
export const cameLate = (issued: number, got: number): boolean => issued > 0 && got - issued >= 60_000
