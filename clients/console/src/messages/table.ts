import { useDeliveries } from '../delivery/store'
import { i18n } from '../i18n'
import { marked } from '../plans/marked'
import { useRecord } from '../record/store'
import { clock, day } from '../ui/time'
import type { Message } from '../wire/types'
import { textOf } from './text'

/** Messages as a table, oldest first, with names and full dates. The caller has loaded the deliveries of signed ones. */
export function messageRows(list: Message[]): string[][] {
  const { t } = i18n.global
  const record = useRecord()
  function signed(m: Message): string {
    const totals = m.sign && useDeliveries().summaries.get(m.id)?.totals
    return totals ? `${totals.confirmed}/${totals.meant}` : ''
  }
  const row = (m: Message) => [
    `${day(m.at)} ${clock(m.at)}`, record.nameAt(m.from, m.at) || record.personAt(m.by, m.at),
    m.to.map((n) => record.nameAt(n, m.at)).join('、'),
    marked(m, textOf(m)), (m.attachments ?? []).map((a) => a.name).join('、'),
    t(`precedence.${m.precedence}`), signed(m),
  ]
  return [
    [t('duty.beijing'), t('duty.sender'), t('duty.recipients'), t('log.what'), t('messages.attach'), t('precedence.label'), t('duty.signatures')],
    ...[...list].sort((a, b) => a.hlc - b.hlc || a.seq - b.seq).map(row),
  ]
}
