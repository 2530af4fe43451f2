import { bearing, isLost, lacksQuorum, urgent } from '../sites/condition'
import type { SiteLink, SiteState } from '../wire/types'

/** What gets to a site, the worst first. `forwarded` is text by way of others, whose links we don't see. */
const STATES = [
  'lost', 'dark', 'stalled', 'untried', 'by_files', 'one_way', 'text', 'forwarded', 'speech', 'video',
] as const
export type LinkState = (typeof STATES)[number]

/** The least rates, in bit/s, for moving pictures and for live speech. */
const VIDEO_RATE = 256_000
const SPEECH_RATE = 16_000
/** A message that waits longer than this has a backlog before it. */
export const PROMPT_MS = 3000

/** How a neighbouring site is reached now. */
export interface Link {
  site: SiteState
  state: LinkState
  /** Nothing is known to arrive there now. */
  dark: boolean
  /** The bearers that it lives on. Of a dark site: the thin ones that can still be tried. */
  bearers: SiteLink[]
  /** The names of its bearers that are down. */
  broken: string[]
  /** How long a message waits on a fast link. */
  wait?: number
  /** The items of flash precedence that a dark site hasn't got. */
  urgent: number
}

function darkState(s: SiteState): LinkState | undefined {
  if (s.state !== 'cut_off' && s.state !== 'expelled') return s.stalled ? 'stalled' : undefined
  if (isLost(s)) return 'lost'
  if (s.silence === 'not_tried') return 'untried'
  return s.silence === 'by_files' ? 'by_files' : 'dark'
}

function liveState(s: SiteState, best?: SiteLink): LinkState {
  if (s.state === 'one_way') return 'one_way'
  if (s.thin) return 'text'
  if (!best || best.thin) return 'forwarded'
  if (!best.frames || best.rate < SPEECH_RATE) return 'text'
  return best.rate < VIDEO_RATE ? 'speech' : 'video'
}

const byMerit = (a: SiteLink, b: SiteLink) => Number(!!b.frames) - Number(!!a.frames) || b.rate - a.rate
const oncePerBearer = (links: SiteLink[]) => links.filter((l, i) => links.findIndex((x) => x.bearer === l.bearer) === i)

export function linkOf(site: SiteState): Link {
  const broken = oncePerBearer(site.links.filter((l) => l.down)).map((l) => l.bearer)
  const state = darkState(site)
  if (state) {
    const bearers = oncePerBearer(site.links.filter((l) => l.thin && !l.down))
    return { site, state, dark: true, bearers, broken, urgent: urgent(site) }
  }
  const carries = (l: SiteLink) => bearing(l) === 'up' && !l.trouble && !l.others && (!l.one_way || site.state === 'one_way')
  const working = oncePerBearer(site.links.filter(carries).sort(byMerit))
  const best = working.at(0)
  const wait = best && !best.thin && !best.one_way ? best.drain_ms : undefined
  return { site, state: liveState(site, best), dark: false, bearers: working.slice(0, site.thin ? undefined : 1), broken, wait, urgent: 0 }
}

export const isWell = (l: Link): boolean =>
  l.state === 'video' && !l.broken.length && (l.wait ?? 0) < PROMPT_MS && !lacksQuorum(l.site)

/** The links to the neighbours, the worst first. A parent that has cut us out counts, since no warning comes from it. */
export const linksOf = (sites: SiteState[]): Link[] => sites
  .filter((s) => s.state !== 'expelled' || s.our_parent).map(linkOf)
  .sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state) || a.site.site - b.site.site)
