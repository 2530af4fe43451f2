import type { TimelineItem } from '../wire/types'
import type { Filter } from './source'

const contains = (texts: (string | undefined)[], part = '') =>
  !part.trim() || texts.some((text) => text?.toLowerCase().includes(part.trim().toLowerCase()))

function inArea({ place }: TimelineItem, area: Filter['area']): boolean {
  if (!area) return true
  return !!place && place.lon >= area[0] && place.lat >= area[1] && place.lon <= area[2] && place.lat <= area[3]
}

function belongs(x: TimelineItem, only: Filter['only']): boolean {
  if (!only || x.kind === 'link') return true // a broken link concerns everything
  return { real: !x.exercise, exercise: !!x.exercise, filed: !!x.filed }[only]
}

export const matches = (x: TimelineItem, f: Filter): boolean =>
  f.kinds.includes(x.kind) && contains(x.groups ?? [], f.group) && contains([x.text, ...x.groups ?? []], f.words)
  && (contains([x.who, ...x.to ?? [], x.kind === 'alert' ? x.text : ''], f.person)
    || String(x.unit) === f.person?.trim())
  && inArea(x, f.area) && belongs(x, f.only)
