import { i18n } from '../i18n'
import { lacksQuorum } from '../sites/condition'
import { bearerName } from '../thin/words'
import { now, stamp } from '../ui/time'
import type { ThinWay } from '../wire/types'
import { PROMPT_MS, type Link } from './link'

const say = (key: string, args: Record<string, unknown> = {}): string => i18n.global.t(`links.${key}`, args)
export const listed = (words: string[]): string => words.join(say('and'))

/** A duration in its largest fitting unit, so that it doesn't change every second. */
export function roughly(ms: number): string {
  const [unit, size] = ([['days', 864e5], ['hours', 36e5]] as const).find(([, x]) => ms >= 2 * x) ?? ['minutes', 6e4]
  return say(unit, { n: Math.max(1, Math.round(ms / size)) })
}

/** What can cross. Of a dark site it also says for how long nothing has. */
export function stateWords({ site, state, dark }: Link): string {
  const since = site.stalled ?? site.heard
  if (!dark && lacksQuorum(site)) return say('last_server')
  return [say(`state.${state}`), dark && since && state !== 'by_files' && roughly(now.value - since)].filter(Boolean).join(' ')
}

/** The ways that are left to a dark site. */
export function leftWords(link?: Link): string {
  const thin = (link?.bearers ?? []).map((l) => say(l.trouble ? 'unanswered' : 'untried', { bearer: bearerName(l.bearer) }))
  return say('left', { list: listed([...thin, say('stick')]) })
}

export function bearerWords({ site, state, bearers }: Link, nameOf: (site: number) => string): string {
  const via = (site.via ?? []).map(nameOf)
  return (state === 'forwarded' || !bearers.length) && via.length
    ? say('via', { sites: listed(via) })
    : listed(bearers.map((l) => bearerName(l.bearer)))
}

/** How long a message takes. For a thin link only the server can say that, by `way`. */
export function waitWords({ wait }: Link, way?: ThinWay): string {
  if (way?.held) return say('urgent_only')
  const ms = way ? way.wait_ms : wait
  if (ms === undefined) return say('wait_unknown')
  if (ms < PROMPT_MS) return say('prompt')
  return say('wait', { time: ms < 6e4 ? say('seconds', { n: Math.round(ms / 1000) }) : roughly(ms) })
}

/** A thin link is silent while it is idle, so it proves only that the site lived when it was last heard. */
export const heardWords = ({ site }: Link): string =>
  (site.heard ? say('heard', { at: stamp(site.heard).slice(0, -3) }) : say('never'))
