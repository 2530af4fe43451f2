import { i18n } from '../i18n'
import { isWell, linkOf, type Link } from '../links/link'
import { bearerWords, stateWords } from '../links/words'
import { dotted } from '../queue/matter'
import { clock, day } from '../ui/time'
import type { SituationFigure, SituationRow, SituationSheet, SiteState } from '../wire/types'

// Puts the server's table for the leader into words. Nothing is counted here.

const { t } = i18n.global
export const COLUMNS = ['calls', 'moved', 'trapped', 'missing', 'injured', 'dead'] as const
type Column = (typeof COLUMNS)[number]

export interface Cell { text: string; of?: string; age?: string; tone?: 'life' | 'late' | 'quiet' }

function ageOf(ms: number): string {
  const [unit, size] = ([['days', 864e5], ['hours', 36e5]] as const).find(([, x]) => ms >= 2 * x) ?? ['minutes', 6e4]
  return t(`situation.table.${unit}`, { n: Math.max(1, Math.floor(ms / size)) })
}

/** Paper is read later, so it has the time of day instead of an age. */
const timeOf = (at: number, now: number): string =>
  `${day(at) === day(now) ? '' : `${day(at).slice(5)} `}${clock(at).slice(0, 5)}`

const numberOf = (x: SituationFigure): string => `${x.at_least ? '≥' : ''}${x.count}`

export function cellOf(row: SituationRow, column: Column, now: number, onPaper = false): Cell {
  const known = (key: string): SituationFigure | undefined => row.figures[key]
  const [x, whole] = [known(column), column === 'moved' ? known('to_move') : undefined]
  const of = whole && `/${numberOf(whole)}`
  if (!x) return row.delayed ? { text: '?', of, tone: 'late' } : { text: '–', of, tone: 'quiet' }
  const age = x.at ? (onPaper ? timeOf(x.at, now) : ageOf(now - x.at)) : ''
  const tone = column === 'calls' && row.untaken ? 'life' : x.late ? 'late' : x.count ? undefined : 'quiet'
  return { text: numberOf(x), of, age: `${age}${x.late ? '*' : ''}`, tone }
}

/** The neighbour whose link a row shows. This site's own row shows the link upwards. */
export const neighbourOf = (row: SituationRow, sites: SiteState[] = []): SiteState | undefined =>
  sites.find((s) => (row.state === 'here' ? s.our_parent : s.site === row.site))

/** The bearer is named only if it isn't the usual one. */
function linkWords(link: Link, sites: SiteState[]): string {
  const nameOf = (n: number) => sites.find((s) => s.site === n)?.name ?? String(n)
  return dotted(stateWords(link), !link.dark && !isWell(link) && bearerWords(link, nameOf))
}

export function linkCell(row: SituationRow, { sites = [] }: Pick<SituationSheet, 'sites'>): Cell {
  const site = neighbourOf(row, sites)
  const link = site && linkOf(site)
  if (row.state === 'here') {
    const text = link ? t('situation.table.upwards', { link: linkWords(link, sites) }) : ''
    return { text, tone: link && !isWell(link) ? 'late' : 'quiet' }
  }
  const own = link ? linkWords(link, sites) : t('situation.table.link_unknown')
  const text = dotted(own, !!row.cut_below && t('situation.table.cut_below', row.cut_below))
  return { text, tone: link && isWell(link) && !row.delayed ? 'quiet' : 'late' }
}

/** Splits rows into pages, and returns the one whose turn it is. The first rows are the worst, and always stay. */
export function pageOf<Row>(rows: Row[], room: number, turn: number): { rows: Row[]; page: number; pages: number } {
  const staying = Math.floor(room / 3)
  const pages = Math.max(1, Math.ceil((rows.length - staying) / (room - staying)))
  const page = turn % pages
  const from = staying + page * (room - staying)
  return { rows: [...rows.slice(0, staying), ...rows.slice(from, from + room - staying)], page: page + 1, pages }
}
