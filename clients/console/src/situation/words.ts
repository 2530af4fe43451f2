import { i18n } from '../i18n'
import { figuresOf } from '../reports/figures'
import { clock, day, stamp } from '../ui/time'
import type { Situation, SituationItem } from '../wire/types'

type Say = (key: string, args?: Record<string, unknown>) => string
const { t, te } = i18n.global as unknown as { t: Say; te: (key: string) => boolean }
const say: Say = (key, args = {}) => t(`situation.${key}`, args)
const translatedOr = (key: string, otherwise = ''): string => (te(key) ? t(key) : otherwise)

function siteTitle({ state = '', who, since: heard }: SituationItem): string {
  if (state === 'no_answer' && heard) return say('site_silent_since', { who, at: stamp(heard).slice(0, -3) })
  const hasOwnWords = ['lost', 'stalled', 'not_tried', 'no_answer', 'by_files'].includes(state)
  return say(hasOwnWords ? `site_${state}` : 'site', { who })
}

/** The headline of an item, in the words that a commander needs first. */
export function title(x: SituationItem): string {
  switch (x.kind) {
    case 'site': return siteTitle(x) + (x.behind ? say('site_behind', { n: x.behind }) : '')
    case 'link': return say('link', { who: x.who, what: translatedOr(`sites.bearer.${x.what}`, x.what) })
    case 'node': return say('node', { who: x.who, state: translatedOr(`nodes.state.${x.state}`, x.state) })
    case 'gateway': return say(x.state === 'down' ? 'gateway_down' : 'gateway', {
      who: x.who, what: x.what ? translatedOr(`gateways.fault.${x.what}`, t('gateways.faulty')) : '',
    })
    case 'trouble': return say('trouble', { where: x.where, state: translatedOr(`degraded.${x.state}`, x.state) })
    case 'step': return say('step', { what: x.what, n: x.count, names: x.names?.join('、') })
    case 'warning': return x.what ?? ''
    case 'unsigned': return say('unsigned', { where: x.where, n: x.count })
    case 'unopened': return say(x.who ? 'unopened_from' : 'unopened', { who: x.who, where: x.where, n: x.count })
    case 'incident': return x.who ?? ''
    case 'talk': return x.where ? `${x.who} · ${x.where}` : x.who ?? ''
    default: return say(x.kind, { ...x })
  }
}

/** `of`: the people on the list. `count`: those yet to confirm. Without any, the order waits for sites. */
function orderProgress(x: SituationItem): string {
  if (x.state === 'confirmed') return say('order_confirmed', { of: x.of })
  return x.count ? say('order_missing', { n: x.count, of: x.of }) : say('order_sites')
}

/** The state of an item: who handles it, and who is missing. */
export function detail(x: SituationItem): string {
  const listed = x.names?.join('、') ?? ''
  const listIsPartial = !!x.names?.length && x.names.length < (x.count ?? 0)
  const names = listIsPartial ? say('names', { names: listed }) : listed
  const parts = {
    incident: [x.state && say(`level_${x.state}`), x.where, ...figuresOf(x), x.by],
    order: [
      orderProgress(x), ...figuresOf(x), x.followed && say('order_followed'),
      names, x.signal_only && say('signal_only', { names: x.signal_only.join('、') }), x.where,
    ],
    warning: [
      x.overdue && say('overdue', { n: x.overdue }), x.to_call && say('to_call', { n: x.to_call }),
      x.count && say('unreached', { n: x.count }), names,
    ],
    call: [x.what && say('call_dialled', { what: x.what }), x.where && say('call_to', { where: x.where })],
  }[x.kind as string] ?? []
  return parts.filter(Boolean).join(' · ')
}

/** The start time to the minute, with the date if it was another day. */
export function since(at: number, now: number): string {
  const time = clock(at).slice(0, 5)
  return say('since', { at: day(at) === day(now) ? time : `${day(at).slice(5)} ${time}` })
}

/** A row of a list beside the queue. `mark` tells an exercise's from a real one. */
export interface Line { id: string; text: string; note?: string; warns?: boolean; mark?: 'drill' | 'real' }

/** The kinds that carry an exercise's mark. Without one they are real. */
const MARKED = ['incident', 'order', 'warning', 'call']

export function lineOf(x: SituationItem, { exercise, time }: Pick<Situation, 'exercise' | 'time'>): Line {
  const isEmergency = x.state === 'emergency'
  return {
    id: x.kind + x.id, text: title(x), note: detail(x) || (x.since && x.kind !== 'talk' ? since(x.since, time) : ''),
    warns: isEmergency || !['talk', 'incident', 'person'].includes(x.kind),
    mark: x.exercise ? 'drill' : exercise && (isEmergency || MARKED.includes(x.kind)) ? 'real' : undefined,
  }
}
