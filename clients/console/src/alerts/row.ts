import { i18n } from '../i18n'
import { usePeople } from '../people/store'
import { dotted, kindName } from '../queue/matter'
import { siteOf } from '../record/find'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { isElsewhere } from '../sites/person'
import { useStatus } from '../status/store'
import type { Alert } from '../wire/types'
import { siteName } from './history'
import { fromPhone } from './presses'
import { hasSender, type Reach } from './reach'
import { ofZone, senderName } from './zone'

// What an alert adds to its matter's row.

export function titleOfAlert(a: Alert): string {
  const site = isElsewhere(a.unit) && siteName(siteOf(a.unit))
  if (a.carries || ofZone(a)) return dotted(senderName(a), site)
  // The person comes before their site, since a long title is cut.
  return dotted(kindName({ kind: 'sos' }), hasSender(a) && senderName(a), site)
}

/** Says that the sender's site is cut off, or may not know of the taking, or nothing. */
export function cutWords(a: Alert, { cutOff, unheard }: Reach): string {
  if (!unheard && !(cutOff && a.state === 'raised')) return ''
  const words = cutOff ? (unheard ? 'unheard' : 'cut_off') : 'untold'
  return i18n.global.t(`alerts.${words}`, { site: siteName(siteOf(a.unit)) })
}

export function isPhoneOffline(a: Alert): boolean {
  if (!fromPhone(a) || siteOf(a.unit) !== useSession().site?.number) return false
  const presenceKnown = useLink().up && useStatus().presence.size > 0
  return presenceKnown && !usePeople().isOnline(a.unit)
}
