import { i18n } from '../i18n'
import { isOffline } from '../partners/scope'
import { usePartners } from '../partners/store'
import type { Form } from './form'

/** Tells a warning's writer who else gets its words. `warned` names the partners that get them in writing. */
export function furtherReaders(f: Form, warned: string[], marked: boolean): string[] {
  const [partners, { t }] = [usePartners(), i18n.global]
  const offline = partners.list.filter((p) => warned.includes(p.name) && isOffline(p)).map((p) => p.name)
  const hearing = partners.readers([...f.announce, ...f.earlier?.audience.announce ?? []], marked, 'speech')
  const lines = Object.entries({
    partners: warned, partners_offline: offline, partners_hear: [...hearing.reached, ...hearing.cutOff],
  }).filter(([, names]) => names.length).map(([key, names]) => t(`warnings.form.${key}`, { names: names.join('、') }))
  return f.earlier && f.reach !== 'all' ? [t('warnings.form.earlier_readers'), ...lines] : lines
}
