import { i18n } from '../i18n'
import { WireError } from '../wire/http'
import { withFacts } from './fault_facts'
import { mistakesIn } from './fault_file'
import { toastError } from './toast'

const isKnown = (reason: string): boolean => i18n.global.te(`reason.${reason}`)
/** The detail of such a refusal lists the mistakes in a plan's or a scenario's file. */
const isAboutFile = (err: WireError): boolean => err.reason === 'bad_file' && !!err.detail

/** A reason in the page's language. One that only a newer server knows is worded by its fault, if that is given. */
export function reasonText(reason: string, fault = ''): string {
  const { t, te } = i18n.global
  if (isKnown(reason)) return t(`reason.${reason}`)
  return t(te(`fault.${fault}`) ? `fault.${fault}` : 'refusal.unknown')
}

/** Explains an error in the page's language. Of the server's English detail it takes only names, places and limits. */
export function explain(err: unknown): string {
  const { t } = i18n.global
  if (!(err instanceof WireError)) return t('fault.broken')
  if (err.repeat) return t(err.repeat === 'safe' ? 'refusal.press_again' : 'refusal.check_first')
  if (err.reason.startsWith('http_')) return t('refusal.proxy', { status: err.status })
  const text = reasonText(err.reason, err.fault)
  if (err.reason === 'radio_refused' && err.detail) return `${text} (${err.detail})` // only its maker knows these words
  if (isAboutFile(err) && /\bline \d/.test(err.detail)) return [text, ...mistakesIn(err.detail)].join(' · ')
  return withFacts(text, err.detail)
}

/** Like `explain`, for a form that keeps its request's key by itself. */
export const explainKeyed = (err: unknown): string =>
  (err instanceof WireError && err.unanswered ? i18n.global.t('refusal.press_again') : explain(err))

/** An error's raw text, where explain can't tell all. It is English, so show it only in TechnicalDetail.vue. */
export function technicalDetail(err: unknown): string {
  if (!(err instanceof WireError)) return String(err)
  return isKnown(err.reason) && !isAboutFile(err) ? '' : err.message
}

/** Runs an action and shows a message if it fails. Returns whether it succeeded. */
export async function attempt(work: () => Promise<unknown>, text = explain): Promise<boolean> {
  try { await work(); return true } catch (err) { toastError(text(err), technicalDetail(err)); return false }
}
