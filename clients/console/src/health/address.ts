import { i18n } from '../i18n'
import { useSession } from '../session/store'
import { useSettings } from '../ui/settings'
import { detached, go, view } from '../ui/view'
import type { Phrase } from '../wire/types'

/** The sections of the health page. Each is also an address, such as `#nodes`. */
export const parts = ['problems', 'sites', 'network', 'gateways', 'nodes'] as const

export function showHealth(part: (typeof parts)[number]): void {
  if (detached.has('health')) go('health')
  else location.hash = view.value = part
}

export const seesHealth = (): boolean =>
  (['see_status', 'admin_users', 'read_audit'] as const).some((right) => useSession().has(right))

/** Whether the user looks after the servers. A mere dispatcher is shown no releases, addresses or commands. */
export const maintains = (): boolean => useSession().has('admin_objects') || !useSession().has('talk_anywhere')

/** The server's remedy, unless it names a command, a file or a setting. Only those are Latin words in its Chinese. */
export function remedyOf(p: Phrase): string {
  if (!maintains() && /[a-z]{3}/.test(p.zh)) return i18n.global.t('problems.tell')
  return useSettings().locale === 'en' ? p.en : p.zh
}
