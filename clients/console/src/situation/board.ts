import { i18n } from '../i18n'
import { dotted, kindName, rowOf, type Matter } from '../queue/matter'
import type { Situation, SituationItem, SituationMatter } from '../wire/types'
import { fit } from './room'
import { neighbourOf } from './table'
import type { Line } from './words'
import { detail, lineOf, title } from './words'

/** The rows that the server has sent, in its order, and how many there are in all. */
export interface Part<Row> { rows: Row[]; total: number }
/** Each thing stands in one part. `incidents` and `away` have what the queue and the table don't. */
export interface Board {
  urgent: Part<Matter>
  incidents: Part<Line>
  away: Part<Line>
  talking: Part<Line>
  level: 'bad' | 'warn' | 'good'
}

type Kind = SituationItem['kind']
/** Items of these kinds repeat the queue, for the screens of earlier releases. */
const IN_QUEUE: Kind[] = ['alert', 'text', 'support', 'incoming', 'deadline', 'missed', 'site']
const { t } = i18n.global

/**
 * The item that says more about a matter: its order, its warning, its site or its incident. A step or a report that
 * hasn't arrived keeps its line under `away`, since its row is often out of sight.
 */
const isAbout = (x: SituationItem, { lead }: SituationMatter): boolean => (x.kind === 'incident'
  ? x.id === lead.incident
  : x.id === lead.key && x.kind !== 'step' && x.kind === (lead.object === 'notice' ? 'warning' : lead.object))

/** The server has put names in place of log-ins, and left the results out. */
function handlingOf({ lead, ended_by: ender, below = [] }: SituationMatter): string {
  const own = ender ? t('matter.ended_by', { by: ender }) : lead.taken_by && t('queue.taken', { by: lead.taken_by })
  return dotted(own, ...below.map(({ by, ended }) => t(ended ? 'matter.ended_by' : 'queue.handled_below', { by })))
}

function matterRow(s: Situation, matter: SituationMatter, names: number): Matter {
  const [{ lead }, row] = [matter, { ...rowOf(matter), colour: matter.lead.colour }]
  const item = s.items.find((x) => isAbout(x, matter))
  const facts = item && detail({ ...item, names: item.names?.slice(0, names) })
  const taker = handlingOf(matter)
  if (matter.ended_by) row.tone = 'waiting'
  if (s.exercise && !lead.exercise && lead.object !== 'site') row.marks = [{ text: t('exercise.real'), testid: 'real' }]
  switch (lead.object) {
    case 'site': return item ? { ...row, title: title(item) } : row
    case 'step': return { ...row, title: lead.who ?? row.title, line: lead.words }
    case 'sent_report':
      return { ...row, title: dotted(kindName(lead), lead.words), line: t('warnings.row.sites', { sites: lead.who }) }
    case 'notice': return { ...row, title: lead.words ?? row.title, line: facts }
    case 'order': {
      const waits = lead.kind !== 'standing' || (item && item.state !== 'confirmed')
      return { ...row, tone: waits ? row.tone : 'plain', line: dotted(lead.words, facts) }
    }
    case 'report': case 'incident':
      return { ...row, title: dotted(kindName(lead), lead.words), line: dotted(taker, lead.who, facts) }
    default: return { ...row, line: dotted(taker, lead.words) }
  }
}

/** Sorts what the server has sent into the screen's parts. The queue has room for `urgent` rows of `names` people. */
export function arrange(s: Situation, room = { urgent: Infinity, names: Infinity }): Board {
  const { items: matters = [], total = 0, lives = 0 } = s.queue ?? {}
  // An incident's deadline is last in the queue, and mustn't take the incident out of sight.
  const inSight = fit({ rows: matters, total }, room.urgent).shown
  const inTable = (s.table?.rows ?? []).flatMap((row) => neighbourOf(row, s.sites)?.site ?? [])
  const isShownElsewhere = (x: SituationItem) => (x.kind === 'incident' ? inSight : matters).some((m) => isAbout(x, m))
    || (x.kind === 'link' && inTable.some((site) => x.id.startsWith(`${site}/`)))
  function part(has: (kind: Kind) => boolean): Part<Line> {
    const sent = s.items.filter((x) => has(x.kind))
    const rows = sent.filter((x) => !isShownElsewhere(x)).map((x) => lineOf(x, s))
    const all = Object.entries(s.counts).reduce((sum, [kind, n]) => sum + (has(kind as Kind) ? n : 0), 0)
    return { rows, total: rows.length + all - sent.length }
  }
  const isQuiet = !total && !s.real_warnings && !s.warnings?.length && !s.responses?.length
    && Object.keys(s.counts).every((kind) => kind === 'person' || kind === 'talk')
  return {
    urgent: { rows: matters.map((m) => matterRow(s, m, room.names)), total },
    incidents: part((kind) => kind === 'incident'),
    away: part((kind) => ![...IN_QUEUE, 'incident', 'talk'].includes(kind)),
    talking: part((kind) => kind === 'talk'),
    level: lives ? 'bad' : isQuiet ? 'good' : 'warn',
  }
}
