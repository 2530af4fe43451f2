import { h } from 'vue'
import { useCard } from '../card/store'
import { showHealth } from '../health/address'
import { i18n } from '../i18n'
import { useMessages } from '../messages/store'
import type { Action, Drawer } from '../queue/matter'
import { dutyRoomOf } from '../record/find'
import { title } from '../situation/words'
import { useStatus } from '../status/store'
import { go } from '../ui/view'
import { get } from '../wire/http'
import type { Edits } from '../wire/types'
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

const show = (): Action => ({ label: t('notice.do_health'), run: () => { showHealth('sites') } })

/** Draws a site that can't be reached. Its next action is to dial it. */
export function useDarkSiteRow(): Drawer {
  const [status, numbers] = [useStatus(), useSiteNumbers()]
  const draw: Drawer['draw'] = ([{ key, who }]) => {
    const [site, first] = [Number(key), numbers.of(Number(key)).at(0)]
    const fault = status.overall?.faults?.find((f) => f.kind === 'site' && f.id === key)
    const write: Action = { label: t('links.write'), run: () => writeTo(site), testid: `dark-${key}-write` }
    return {
      title: title(fault ?? { kind: 'site', id: key, who }), attrs: { 'data-testid': `dark-${key}` },
      line: first ? `${first.who} ${first.number}` : t('links.no_number'),
      next: first ? { label: t('links.dial'), run: () => dial(first.number), testid: `dark-${key}-dial` } : write,
      actions: first ? [write, show()] : [show()],
      detail: () => h(DarkSite, { site }),
    }
  }
  return { object: 'site', draw }
}
