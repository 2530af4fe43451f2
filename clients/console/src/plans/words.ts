import { i18n } from '../i18n'
import { explain } from '../ui/fault'
import { WireError } from '../wire/http'

const { t } = i18n.global

export const levelName = (level: number): string => t(`plans.level_${level}`)

/** Formats a duration in its largest whole unit. */
export function lasting(seconds: number): string {
  if (seconds % 3600 === 0) return t('plans.hours', { n: seconds / 3600 })
  return seconds % 60 === 0 ? t('plans.minutes', { n: seconds / 60 }) : t('plans.seconds', { n: seconds })
}

/** Why a step failed. */
export function failure(reason: string, detail = ''): string {
  if (reason === 'nobody_named') return t('plans.nobody_here') // the usual text is meant for forms
  return explain(new WireError('', reason, detail))
}
