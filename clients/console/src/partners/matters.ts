import { h } from 'vue'
import { i18n } from '../i18n'
import { disclosedText } from '../messages/own'
import { dotted, some, type Matter, type Source } from '../queue/matter'
import { stamp } from '../ui/time'
import { go } from '../ui/view'
import type { PartnerInfo } from '../wire/types'
import { withMark } from './mark'
import PartnerNews from './PartnerNews.vue'
import { kindsInWords } from './scope'
import { usePartners } from './store'

const { t } = i18n.global

/** A row for each partner that needs a dispatcher: it has alerts or orders, is cut off, or waits for our word. */
export function usePartnerMatters(): Source {
  const partners = usePartners()
  function show(p: PartnerInfo): void {
    partners.chosenID = p.id
    partners.tab = partners.waiting(p) || partners.ending(p).length || partners.isCutOff(p) ? 'disclosures' : 'received'
    go('partners')
  }
  function row(p: PartnerInfo): Matter {
    const [alerts, orders, waiting] = [partners.alertsOf(p), partners.ordersOf(p), partners.waiting(p)]
    const [warnings, untaken] = [partners.warningsOf(p), alerts.some((a) => !a.taken)]
    const title = t('tak.of_partner', { name: p.name })
    const line = dotted(...some(
      orders.length && t('partners.n_orders', orders.length), alerts.length && t('partners.n_alerts', alerts.length),
      warnings.length && t('partners.n_warnings', warnings.length),
      (partners.goneAlertsOf(p).length || partners.goneDangersOf(p).length) && t('partners.some_gone'),
      partners.isCutOff(p) && t('partners.link.down'), waiting && t('partners.n_wait', { n: waiting }),
      p.link?.offers && t('partners.offers', { list: p.link.offers.slice(0, 3).join('、') }),
      ...partners.ending(p).map((d) => t('partners.ends_soon', { kinds: kindsInWords(d), at: stamp(d.until) }))))
    const rank = alerts.length + orders.length + warnings.length ? 'order' : 'other'
    return {
      id: p.id, rank: untaken ? 'support' : rank, tone: untaken ? 'life' : 'waiting', title, line,
      news: orders.length ? dotted(title, withMark(orders[0], disclosedText(orders[0]))) : undefined,
      next: { label: t('queue.open'), run: () => show(p) }, detail: () => h(PartnerNews, { partner: p }),
      attrs: { 'data-testid': 'partner-task' },
    }
  }
  return { rows: () => partners.tasks.map(row) }
}
