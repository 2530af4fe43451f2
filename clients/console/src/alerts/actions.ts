import { useCard } from '../card/store'
import { i18n } from '../i18n'
import { useMap } from '../map/store'
import { useTools } from '../map/tools/store'
import { callPerson } from '../people/call'
import { usePeople } from '../people/store'
import { some, type Action } from '../queue/matter'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { isElsewhere } from '../sites/person'
import type { Alert } from '../wire/types'
import { fromPhone, fromTerminal } from './presses'
import { hasSender, type Reach } from './reach'
import { canTalk, talk } from './talk'

/** Whether a call is worth trying. Another site's sender may use a phone's page, and an offline page doesn't ring. */
export function mayCall(a: Alert, { cutOff, textOnly, mobile }: Reach): boolean {
  if (!hasSender(a) || a.unit === useSession().unit) return false
  if (mobile && useSession().has('dial_out')) return true
  return !cutOff && !textOnly && (usePeople().rings(a.unit) || !(isElsewhere(a.unit) || fromPhone(a)))
}

/** The ways to reach and to help an alert's sender, the best first. */
export function waysTo(a: Alert, reach: Reach): Action[] {
  const { t } = i18n.global
  const action = (name: string, key: string, run: () => unknown): Action =>
    ({ label: t(key), run, testid: `alert-${a.id}-${name}` })
  const [place, sender] = [useMap().placeOf(a), hasSender(a) ? a.unit : undefined]

  const speak = !reach.cutOff && !reach.textOnly && !useRecord().isGone(a.unit) && canTalk(a)
    && { ...action('talk', 'card.talk', () => talk(a)), hint: t('alerts.talk_hint') }
  const call = mayCall(a, reach)
    && { ...action('call', 'people.call', () => callPerson(a.unit, !a.exercise)), testid: `reach-${a.unit}` }
  const write = !!sender && (fromPhone(a) || fromTerminal(a) || reach.textOnly)
    && action('write', 'card.write', () => useCard().write(a.unit))
  const nearest = useSession().has('talk_anywhere') && place
    && action('nearest', 'map.nearest.find', () => useTools().findNearest(place, sender))
  const card = sender && action('card', 'alerts.card', () => useCard().open(sender))
  const [best, ...ways] = reach.textOnly ? some(write, call) : some(speak, call, write)
  return some(best, nearest, ...ways, card)
}
