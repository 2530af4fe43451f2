import { i18n } from '../i18n'
import type { Notice } from '../status/store'
import { reasonText } from '../ui/fault'

const remedies: Record<string, Notice['action']> = {
  session_idle: 'renew', session_overtime: 'renew', password_expired: 'account', second_factor_needed: 'account',
}

/** The notice for a dispatcher, whom a rule for log-ins never takes from the desk. */
export function restraintNotice(reason: string): Notice {
  const why = reason === 'user_locked' ? i18n.global.t('security.locked_on_duty') : reasonText(reason)
  return { id: 'restrained', level: 'warn', args: { why }, action: remedies[reason] }
}
