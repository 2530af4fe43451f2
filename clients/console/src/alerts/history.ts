import { i18n } from '../i18n'
import { dotted, some, type Step } from '../queue/matter'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import type { Alert } from '../wire/types'
import { firstPress } from './presses'
import { askedSites } from './way'
import { alertWords } from './words'
import { ofZone } from './zone'

const { t } = i18n.global
/** An alert that was delayed this long may have an outdated location. */
const LATE_MS = 60e3
/** From this stage on, the duty telephones were tried. */
const TELEPHONES = 2

export function siteName(n: number): string {
  const { site } = useSession()
  return n === site?.number ? site.name : useSites().nameOf(n)
}

export const takenWords = (user?: string): string => t('queue.taken', { by: useRecord().personOf(user) })

/** What came, whom it climbed to, and who took it. */
export function historyOf(a: Alert): Step[] {
  const [{ nameOf, positions }, id] = [useRecord(), `alert-${a.id}`]
  const [pressed, byPerson] = [a.pressed ?? a.raised, !a.carries && !ofZone(a)]
  const began = a.carries ? 'alerts.carried' : ofZone(a) ? 'alerts.zone_raised' : 'alerts.raised'
  return some<Step>(
    { at: a.carries ? a.raised : firstPress(a), text: dotted(t(began), !!a.group && nameOf(a.group)) },
    byPerson && a.presses && { at: pressed, text: alertWords.value.presses(a.presses), testid: `${id}-presses` },
    (a.came ?? 0) - pressed > LATE_MS && { at: a.came, text: t('alerts.late'), testid: `${id}-late` },
    ...askedSites(a).map(({ site, at, had, down }) => ({ at, testid: `${id}-way`,
      text: t(down ? 'alerts.passed_down' : 'alerts.asked', { site: siteName(site) }) + (had ? '' : t('alerts.no_answer')) })),
    a.state === 'raised' && a.stage >= TELEPHONES && { text: t('alerts.telephones') },
    a.state === 'acknowledged'
      && { at: a.acked_at, text: dotted(takenWords(a.acked_by), positions.get(a.acked_position ?? 0)?.name) },
  )
}
