import { i18n } from '../i18n'
import { marked } from '../plans/marked'
import type { Activity } from '../wire/types'
import type { Marker } from './marker'

/** Adds the status that a person has set to their marker. Standby isn't worth the room. */
export function withStatus(m: Marker, s?: { activity?: Activity; exercise?: string; handled_by?: string }): Marker {
  if (!s?.activity || s.activity === 'standby') return m
  const status = marked(s, i18n.global.t(`people.activity.${s.activity}`))
  if (s.handled_by) return { ...m, status: `${status}（${i18n.global.t('tasks.handled')}）` }
  return { ...m, status, ...(s.activity === 'needs_support' ? { urgent: true, colour: 'red' } : {}) }
}
