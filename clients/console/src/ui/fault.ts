import { i18n } from '../i18n'
import { WireError } from '../wire/http'
import { toast } from './toast'

/** Explains an error to the user: by its reason if there is a text for it, else by its kind. */
export function explain(err: unknown): string {
  const { t, te } = i18n.global
  if (!(err instanceof WireError)) return t('fault.broken') + ' ' + (err instanceof Error ? err.message : String(err))
  const foreignWords = err.reason === 'radio_refused' && err.detail ? ` (${err.detail})` : '' // only its maker knows them
  if (te(`reason.${err.reason}`)) return t(`reason.${err.reason}`) + foreignWords
  const fault = te(`fault.${err.fault}`) ? t(`fault.${err.fault}`) : t('fault.broken')
  return `${fault} (${err.reason}${err.detail ? ': ' + err.detail : ''})`
}

/** Runs an action and shows a message if it fails. Returns whether it succeeded. */
export async function attempt(work: () => Promise<unknown>, text = explain): Promise<boolean> {
  try { await work(); return true } catch (err) { toast(text(err), 'error'); return false }
}
