import { useAnnotations } from '../annotations/store'
import { annotationMarkers } from '../annotations/symbols'
import { useCard } from '../card/store'
import { useDuty } from '../duty/store'
import { aimAt } from '../groups/muster'
import OrderDialog from '../groups/OrderDialog.vue'
import { i18n } from '../i18n'
import { places } from '../input/place'
import { datums, toWGS84 } from '../map/datum'
import type { Place } from '../map/geo'
import { coordinates } from '../map/geo'
import { useMap } from '../map/store'
import type { Tool } from '../map/tools/store'
import { useTools } from '../map/tools/store'
import type { PageName } from '../pages'
import { lookUp } from '../people/book'
import { initials } from '../people/initials'
import { usePeople } from '../people/store'
import { markedTitle } from '../plans/marked'
import { openDialog } from '../queue/dialog'
import { folded, search } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import type { IconName } from '../ui/icons'
import { useUi } from '../ui/ui'
import { go, isShown } from '../ui/view'
import { blank } from '../warnings/form'
import { useWarnings } from '../warnings/store'

/** Something that the search has found. `note` tells namesakes apart, or says what choosing it does. */
export interface Result { icon: IconName; name: string; note: string; choose: () => void; staysOpen?: boolean }

const { t } = i18n.global
const MAX_OF_KIND = 8
const matches = (name: string, text: string) =>
  folded(name).includes(folded(text)) || initials(name).startsWith(folded(text))

export function findPeople(text: string): Result[] {
  const { own, others } = usePeople().bySite
  return lookUp([...own, ...others], text, useSession().site?.number ?? 0).slice(0, MAX_OF_KIND).map((p) => ({
    icon: 'person', name: p.name, note: [p.org.split('/').at(-1), p.duty, p.mobiles[0]].filter(Boolean).join(' · '),
    choose() {
      const fix = useRecord().fixes.get(p.number)
      useCard().open(p.number)
      if (fix && isShown('dispatch')) useMap().show([fix], `u${p.number}`)
    },
  }))
}

export function findDutyRooms(text: string): Result[] {
  return useSites().dutyRooms.filter((r) => matches(r.name, text) || String(r.number) === text).slice(0, MAX_OF_KIND)
    .map((r) => ({ icon: 'site', name: r.name, note: t('search.duty_room'), choose: () => useCard().open(r.number) }))
}

export function findGroups(text: string): Result[] {
  const all = useRecord().groupList
  const found = new Set([
    ...search(all, text, useSession().site?.number ?? 0),
    ...all.filter((g) => matches(g.name, text)),
  ])
  return [...found].slice(0, MAX_OF_KIND)
    .map((g) => ({ icon: 'people', name: g.name, note: t('card.talk_in'), choose: () => aimAt(g.number) }))
}

export const placeResult = (name: string, at: Place, note = coordinates(at)): Result => ({
  icon: 'place', name, note,
  choose() {
    useMap().chosen = { at, name }
    useMap().show([at])
  },
})

/** Coordinates are offered in each datum, since only the user knows which map they came from. */
export function findPlaces(text: string): Result[] {
  const typed = places(text).slice(0, 1)
    .flatMap((p) => datums.map((datum) => placeResult(coordinates(p), toWGS84(p, datum), t(`map.datum.${datum}`))))
  const drawn = annotationMarkers(useAnnotations().list).filter((m) => matches(m.name, text))
  return [...typed, ...drawn.slice(0, MAX_OF_KIND).map((m) => placeResult(m.name, m.at))]
}

export function findActions(text: string, pages: PageName[]): Result[] {
  const [duty, warnings, ui, dispatches] = [useDuty(), useWarnings(), useUi(), useSession().has('patch')]
  const action = (
    allowed: boolean, icon: IconName, name: string, choose: () => void, note = t('search.action'),
  ): Result[] =>
    (allowed && matches(name, text) ? [{ icon, name, note, choose }] : [])
  const take = (tool: Tool) => () => { go('dispatch'); useTools().begin(tool) }
  return [
    action(dispatches, 'exit', t('order.begin'), () => openDialog(OrderDialog)),
    action(dispatches, 'lasso', t('map.kit.choose'), take('circle')),
    action(dispatches, 'radar', t('map.nearest.find'), take('nearest')),
    action(warnings.writes, 'horn', t('warnings.issue'), () => { warnings.form ??= blank(); go('warnings') }),
    action(duty.writes, 'warn', t('duty.open'), () => { duty.opening = {} }),
    action(duty.writes, 'shift', t('keys.note_does'), () => { duty.writing = true }),
    action(useAnnotations().writes, 'pen', t('map.kit.annotate'), take('point')),
    action(true, 'ruler', t('map.kit.measure'), take('measure')),
    action(true, 'gear', t('settings.title'), () => { ui.settings = true }),
    action(true, 'keyboard', t('keys.title'), () => { ui.keys = true }),
    ...duty.open.map((x) => action(true, 'warn', markedTitle(x), () => { duty.shown = x.id }, t('duty.incidents'))),
    ...pages.map((name) => action(true, 'folded', t(`nav.${name}`), () => go(name), t('search.page'))),
  ].flat()
}
