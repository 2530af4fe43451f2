import { h } from 'vue'
import { useCard } from '../card/store'
import { showHealth } from '../health/address'
import { i18n } from '../i18n'
import { useMessages } from '../messages/store'
import { rowOf, type Action, type Matter, type Source } from '../queue/matter'
import { useQueue } from '../queue/store'
import { dutyRoomOf } from '../record/find'
import { useRecord } from '../record/store'
import { title } from '../situation/words'
import { useStatus } from '../status/store'
import { go } from '../ui/view'
import { get } from '../wire/http'
import type { Edits, QueueItem } from '../wire/types'
import DarkSite from './DarkSite.vue'
import { dial } from './dial'
import { useSiteNumbers } from './numbers'

const { t } = i18n.global

/** Opens the group that the fewest other sites share with this one, or else its duty room. Messages take any way that is left. */
async function writeTo(site: number): Promise<void> {
  const group = (await get<Edits>('/groups/edits')).shared.filter((x) => x.sites.includes(site))
    .sort((a, b) => a.sites.length - b.sites.length || a.group - b.group).at(0)?.group
  if (!group) { useCard().write(dutyRoomOf(site)); return }
  useMessages().writeTo(group)
  go('messages')
}

/** A row for each site that can't be reached. Its next action is to dial it. One more has the edits of shared groups. */
export function useLinkMatters(): Source {
  const [queue, status, numbers, record] = [useQueue(), useStatus(), useSiteNumbers(), useRecord()]
  const show = (): Action => ({ label: t('notice.do_health'), run: () => { showHealth('sites') } })
  function row(item: QueueItem): Matter {
    const { key, who } = item.lead
    const [site, first] = [Number(key), numbers.of(Number(key)).at(0)]
    const fault = status.overall?.faults?.find((f) => f.kind === 'site' && f.id === key)
    const write: Action = { label: t('links.write'), run: () => writeTo(site), testid: `dark-${key}-write` }
    return {
      ...rowOf(item), title: title(fault ?? { kind: 'site', id: key, who }), attrs: { 'data-testid': `dark-${key}` },
      line: first ? `${first.who} ${first.number}` : t('links.no_number'),
      next: first ? { label: t('links.dial'), run: () => dial(first.number), testid: `dark-${key}-dial` } : write,
      actions: first ? [write, show()] : [show()],
      detail: () => h(DarkSite, { site }),
    }
  }
  function edits(): Matter[] {
    const n = [...record.requests.values()].filter((r) => r.state === 'pending').length
      + [...record.overlays.values()].filter((o) => o.state === 'refused').length
    return n ? [{ id: 'group edits', rank: 'other', tone: 'plain', title: t('links.edits', n), next: show() }] : []
  }
  return { kinds: ['dark_site'], rows: () => [...queue.items.filter((x) => x.lead.kind === 'dark_site').map(row), ...edits()] }
}
