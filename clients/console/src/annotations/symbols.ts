import { i18n } from '../i18n'
import type { Marker } from '../map/marker'
import { marked } from '../plans/marked'
import type { Annotation } from '../wire/types'
import { pointMarkers } from './points'

export function captionOf(a: Annotation): string {
  const name = a.text || (a.symbol ? i18n.global.t(`annotations.symbol.${a.symbol}`) : '')
  return marked(a, a.danger ? i18n.global.t('annotations.zone', { name }) : name)
}

export const annotationMarkers = (list: Annotation[]): Marker[] => pointMarkers(list, captionOf)
