import { h } from 'vue'
import { i18n } from '../i18n'
import { realMarks } from '../plans/marked'
import { dotted, rowOf, type Matter, type Source } from '../queue/matter'
import { useQueue } from '../queue/store'
import type { Notice, QueueKind } from '../wire/types'
import NoticeNames from './NoticeNames.vue'
import { useWarnings } from './store'

const { t } = i18n.global

/** A row for each warning or call list that has people to call, or that doesn't reach somebody. */
export function useNoticeMatters(): Source {
  const [warnings, queue] = [useWarnings(), useQueue()]
  const kinds: QueueKind[] = ['overdue', 'unconfirmed']
  const unlisted = (n: Notice) => warnings.inForce.includes(n) && !n.listed
  const asks = (n: Notice) => unlisted(n) || warnings.tallyOf(n.id).to_call || warnings.unreachedOf(n)

  function line(n: Notice): string {
    const { to_call: toCall, listed: all, confirmed, overdue } = warnings.tallyOf(n.id)
    const { people, sites, outlets } = warnings.gapsOf(n)
    return dotted(
      sites.length > 0 && t('warnings.row.sites', { sites: sites.map((s) => s.name || s.site).join('、') }),
      unlisted(n) && t('warnings.listing'), toCall > 0 && t('warnings.row.to_call', { n: toCall }),
      overdue > 0 && t('warnings.row.overdue', { n: overdue }), people > 0 && t('warnings.row.people', { n: people }),
      outlets > 0 && t('warnings.row.outlets', outlets),
      toCall > 0 && t('order.some', { n: all - confirmed, all }))
  }
  function row(n: Notice): Matter {
    const { to_call: toCall, overdue } = warnings.tallyOf(n.id)
    const details = { label: t('queue.open'), run: () => warnings.show(n.id) }
    const call = { label: t('order.call_all'), run: () => warnings.show(n.id, 'callboard') }
    const isList = n.kind === 'call_list'
    /** The row of an order, which a call list joins, has the names already. */
    const ofOrder = queue.itemOf(n.id)?.lead.object === 'order'
    return {
      ...queue.idsOf(n.id), rank: overdue ? 'overdue' : 'unconfirmed', tone: 'waiting', since: n.at, exercise: n.exercise,
      title: dotted(isList && t('warnings.kind.call_list'), n.title), line: line(n), colour: isList ? undefined : n.colour,
      next: toCall && !ofOrder ? call : details, actions: toCall ? [details] : [], attrs: { 'data-testid': `task-${n.id}` },
      marks: realMarks(n), news: overdue ? dotted(n.title, t('warnings.board.overdue')) : undefined,
      detail: overdue && !ofOrder ? () => h(NoticeNames, { notice: n, key: n.id }) : undefined,
    }
  }
  const unread = () => (warnings.failed ? queue.items : [])
    .filter(({ lead }) => kinds.includes(lead.kind) && !warnings.notices.has(lead.key))
  return { kinds, rows: () => [...warnings.open.filter(asks).map(row), ...unread().map(rowOf)] }
}
