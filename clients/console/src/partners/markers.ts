import { annotationMarkers } from '../annotations/symbols'
import type { Marker } from '../map/marker'
import { ageOf, alertMarker } from '../map/marker'
import type { Annotation, PartnerPlaces } from '../wire/types'
import { withMark } from './mark'

type Places = Pick<PartnerPlaces, 'locations' | 'alerts' | 'annotations'>

export const drawingsOf = (p: Places): Annotation[] =>
  p.annotations.map((a) => ({ ...a, site: 0, by: '', exercise: a.exercise ? '-' : '' }) as Annotation)

export const markersOf = (p: Places, now: number): Marker[] => [
  ...p.locations.map((x): Marker => ({
    id: `u${x.id}`, kind: 'person', at: x, name: withMark(x, x.name), icon: 'person', colour: 'blue',
    age: ageOf(now - x.at),
  })),
  ...p.alerts.flatMap((a) => (a.point ? [alertMarker(a.id, a.point, withMark(a, a.name), !!a.taken)] : [])),
  ...annotationMarkers(drawingsOf(p)),
]

/** On our own map each thing has its partner's name in front, so that nobody takes it for ours. */
function named(p: PartnerPlaces): Places {
  const rename = <T extends { name: string }>(x: T): T => ({ ...x, name: `${p.name}·${x.name}` })
  return {
    locations: p.locations.map(rename), alerts: p.alerts.map(rename),
    annotations: p.annotations.map((a) => ({ ...a, id: p.partner + a.id, text: `${p.name}·${a.text ?? ''}` })),
  }
}

/** The markers of all partners' sites. Their IDs begin with "p" and the partner's ID. */
export const partnerMarkers = (all: PartnerPlaces[], now: number): Marker[] =>
  all.flatMap((p) => markersOf(named(p), now).map((m) => ({ ...m, id: `p${p.partner} ${m.id}` })))
export const partnerDrawings = (all: PartnerPlaces[]): Annotation[] => all.flatMap((p) => drawingsOf(named(p)))
export const partnerOf = (m: Marker): string | undefined => /^p(\S+) /.exec(m.id)?.[1]
