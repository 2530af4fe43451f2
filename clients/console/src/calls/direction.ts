import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { CallRecord } from '../wire/types'

/**
 * Whether a console called a person or an outside number. In such an entry `by` is the user who called, and
 * `position` is where that user sat, not where the call rang.
 */
function wasPlacedAtConsole(c: CallRecord): boolean {
  const record = useRecord()
  if (!c.by || !c.from) return false
  const usersUnit = record.people.get(c.by) ?? c.from // an unknown user is taken to be the caller
  if (usersUnit !== c.from) return false
  return !record.positions.has(c.to ?? 0)
}

/** Whether a logged call went out, as this person sees it. A colleague's call to this person came in. */
export function isOutgoing(c: CallRecord): boolean {
  const { unit } = useSession()
  return (!!unit && c.from === unit) || (wasPlacedAtConsole(c) && c.to !== unit)
}

/** Whether nobody took a call that came in from outside, at a position, or from a console for this person. */
export const isMissed = (c: CallRecord): boolean =>
  c.result === 'missed' && !isOutgoing(c) && (!!c.outside || !!c.position || wasPlacedAtConsole(c))

/**
 * The word for a call's result. The record says "missed" or "failed" if a call broke off, and "missed" if ours wasn't
 * answered.
 */
export function resultOf(c: CallRecord): string {
  if ((c.result === 'missed' || c.result === 'failed') && c.answered) return i18n.global.t('calls.broke_off')
  return i18n.global.t(c.result === 'missed' && isOutgoing(c) ? 'duty.unanswered' : `calls.result.${c.result}`)
}
