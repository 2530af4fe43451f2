import { h } from 'vue'
import { i18n } from '../i18n'
import { realMarks } from '../plans/marked'
import { dotted, type Drawer } from '../queue/matter'
import type { QueuePart } from '../wire/types'
import NoticeNames from './NoticeNames.vue'
import { useWarnings } from './store'

const { t } = i18n.global

function lineOf(open: QueuePart, overdue: number): string {
  const { who: sites, to_call: toCall, unreachable, outlets, count, total } = open
  return dotted(
    sites && t('warnings.row.sites', { sites }), !!toCall && t('warnings.row.to_call', { n: toCall }),
    overdue > 0 && t('warnings.row.overdue', { n: overdue }),
    !!unreachable && t('warnings.row.people', { n: unreachable }), !!outlets && t('warnings.row.outlets', outlets),
    !!toCall && t('order.some', { n: count, all: total })) || t('warnings.listing')
}

/** Draws a warning or a call list that has people to call, or that doesn't reach somebody. */
export function useNoticeRow(): Drawer {
  const warnings = useWarnings()
  const draw: Drawer['draw'] = (parts, item) => {
    const open = parts.find((p) => p.kind === 'unconfirmed') ?? parts[0]
    const overdue = parts.find((p) => p.kind === 'overdue')?.count ?? 0
    const notice = warnings.notices.get(open.key)
    const details = { label: t('queue.open'), run: () => warnings.show(open.key) }
    const call = { label: t('order.call_all'), run: () => warnings.show(open.key, 'callboard') }
    const isList = notice?.kind === 'call_list'
    const ofOrder = item.lead.object === 'order' // that row has the names already
    return {
      title: dotted(isList && t('warnings.kind.call_list'), open.words), line: lineOf(open, overdue),
      colour: isList ? undefined : open.colour, marks: realMarks(open), attrs: { 'data-testid': `task-${open.key}` },
      next: open.to_call && !ofOrder ? call : details, actions: open.to_call ? [details] : [],
      news: overdue ? dotted(open.words, t('warnings.board.overdue')) : undefined,
      detail: notice && overdue && !ofOrder ? () => h(NoticeNames, { notice, key: notice.id }) : undefined,
    }
  }
  return { object: 'notice', draw }
}
