import { computed } from 'vue'
import { usePeople } from '../people/store'
import { useQueue } from '../queue/store'
import { siteOf, undialled } from '../record/find'
import { useLink } from '../session/link'
import { isElsewhere } from '../sites/person'
import { useWaiting, useWays } from '../thin/ways'
import type { Alert } from '../wire/types'
import { fromTerminal } from './presses'
import { useAlerts } from './store'
import { personAndSite } from './way'

/** How an alert's sender can be reached. */
export interface Reach {
  /** Nothing gets to the sender's site. */
  cutOff: boolean
  /** That site was cut off before it could hear that the alert is taken, or hasn't answered that news on a thin link. */
  unheard: boolean
  /** The sender's field terminal has no IP link. */
  unlinked: boolean
  /** No live speech crosses a thin link. */
  textOnly: boolean
  mobile?: string
}

/** A cut is noticed up to this long after it began. */
const NOTICED_WITHIN_MS = 60e3

/** An alert whose sender has no number carries the site's own, which ends in 0000. */
export const hasSender = (a: Alert): boolean => undialled(a.unit) || a.unit % 10000 !== 0

export function useReach(): (a: Alert) => Reach {
  const [alerts, queue, people, link] = [useAlerts(), useQueue(), usePeople(), useLink()]
  const cuts = computed(() => new Map(queue.parts.filter((p) => p.kind === 'dark_site').map((p) => [Number(p.key), p.since])))
  // One sender stands for their site, so that one request serves any number of alerts.
  const ways = useWays(() => {
    const bySite = new Map(alerts.open.filter((a) => isElsewhere(a.unit)).map((a) => [siteOf(a.unit), a.unit]))
    return bySite.size ? { to: [...bySite.values()].sort(), text: '', precedence: 'flash' } : undefined
  })
  const terminalWays = useWays(() => {
    const to = alerts.open.filter(isUnlinked).map((a) => a.unit).sort()
    return to.length ? { to, text: '', precedence: 'flash' } : undefined
  })
  const untold = useWaiting<Alert>(() => {
    const taken = alerts.open.filter((a) => isElsewhere(a.unit) && a.state === 'acknowledged').map((a) => a.id)
    return taken.length ? { path: '/untold-takings', about: taken } : undefined
  })
  function isUnlinked(a: Alert): boolean { return fromTerminal(a) && link.up && !people.isOnline(a.unit) }
  return (a) => {
    const [site, unlinked] = [siteOf(a.unit), isUnlinked(a)]
    const cutSince = isElsewhere(a.unit) ? cuts.value.get(site) : undefined
    const cutOff = cutSince !== undefined
    const takenElsewhere = a.state === 'acknowledged' && personAndSite(a.acked_by).site !== site
    const takenInTheDark = cutOff && (a.acked_at ?? 0) > cutSince - NOTICED_WITHIN_MS
    return {
      cutOff, unlinked, unheard: takenElsewhere && (takenInTheDark || untold.value.some((x) => x.id === a.id)),
      textOnly: unlinked ? terminalWays.value.length > 0 : !cutOff && ways.value.some((w) => w.site === site),
      mobile: people.mobilesOf(a.unit).at(0),
    }
  }
}
