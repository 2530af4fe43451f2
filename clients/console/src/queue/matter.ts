import type { VNodeChild } from 'vue'
import { i18n } from '../i18n'
import type { QueueItem, QueueKind, QueuePart } from '../wire/types'

/** Red: a life is at risk and nobody has taken it. Blue: taken. Amber: waiting or broken. */
export type Tone = 'life' | 'taken' | 'waiting' | 'plain'

/**
 * The order of rows. The server's kinds stand in its order. Between them stands what only a console knows:
 * `desk` is a fault of this desk, `own` an order to its user, `call` a call that rings or goes on, and `warned` a
 * warning to its user.
 */
export const ranks = [
  'desk', 'own', 'sos', 'plea', 'casualties', 'zone', 'support', 'call', 'warned', 'taken',
  'order', 'call_off', 'held_warning', 'signoff', 'text', 'missed_call', 'overdue', 'unconfirmed', 'dark_site',
  'report', 'deadline', 'standing', 'said', 'other',
] as const
export type Rank = (typeof ranks)[number]

/** A button. It shows a failure of `run` to the user. */
export interface Action {
  /** A verb. */
  label: string
  run: () => unknown
  testid?: string
  hint?: string
  /** It ends or deletes something, so the focus never moves to it. */
  ends?: boolean
  /** It only opens its row, so the open row doesn't show it. */
  opens?: boolean
}

export interface Mark { text: string; testid?: string }
export interface Step extends Mark { at?: number }

/** One row of the queue. */
export interface Matter {
  /** The ID of the server's item, or else one of its own. Rows with the same ID are merged into one. */
  id: string
  /** The row's own IDs from before the server had an item for it. They keep the row open and in place. */
  formerly?: string[]
  rank: Rank
  tone: Tone
  title: string
  line?: string
  /** The line of a closed row, if the open one tells that at length. */
  gist?: string
  marks?: Mark[]
  /** It stays in sight beside the line's row: what rings or runs at this desk, or a fault of the desk. */
  pinned?: 'rings' | 'runs' | 'fault'
  /** Its next action confirms its text, so that is never cut. */
  readFirst?: boolean
  /** In a merged row it adds only its buttons. */
  follows?: boolean
  /** Screen readers are told this once. */
  news?: string
  /** The row shows the time left until `due`, or else its age. */
  since?: number
  due?: number
  exercise?: string
  /** A warning's official colour. */
  colour?: string
  next?: Action
  /** The open row shows the first three, and the rest under "More". */
  actions?: Action[]
  history?: Step[]
  /** Draws what else the open row shows, as in `() => h(OrderList, { order })`. */
  detail?: () => VNodeChild
  /** Draws further controls under "More". */
  more?: () => VNodeChild
  /** Attributes of the row's content, such as a test ID. */
  attrs?: Record<string, string | undefined>
}

/** Rows that no item of the server's queue stands for, such as this desk's own trouble. `matters.ts` lists them. */
export interface Source { rows: () => Matter[] }

/** Draws the rows of one kind of object. The server's queue alone decides which of them exist, and in which order. */
export interface Drawer {
  object: QueuePart['object']
  /** Words and buttons for one object. `parts` are the item's parts about it, the most urgent first. */
  draw: (parts: QueuePart[], item: QueueItem) => Partial<Omit<Matter, 'id' | 'rank'>>
  /** What the feature knows by itself. It is shown only while the queue can't tell. */
  standIns?: (isQueueUnknown: boolean) => QueuePart[]
}

const IN_MATTERS: QueuePart['object'][] = ['alert', 'message', 'report', 'call', 'unit', 'burst']
/** Whether a part belongs to a matter that the server stores. `matter/matters.ts` draws those as a whole. */
export const isInMatter = (p: QueuePart): boolean => IN_MATTERS.includes(p.object)

/** Higher is more urgent. An exercise's row follows the real ones of its rank. */
export const urgency = (m: Matter): number => -2 * ranks.indexOf(m.rank) - Number(!!m.exercise)

export const risksLife = (kind: QueueKind): boolean => ['sos', 'plea', 'casualties', 'zone', 'support'].includes(kind)

/**
 * Whether a dispatcher here has yet to read a part. Until an upgrade from release 0.4 is confirmed, a plea stays unread
 * when it is taken.
 */
export const isNew = (p: QueuePart): boolean =>
  !!p.unread && !(p.kind === 'plea' && p.taken_by && !p.taken_by.includes('@'))

/** The rank and tone of something of the server's kinds. A newer node may name a kind that we don't know. */
export function standing(kind: QueueKind, taken: boolean): Pick<Matter, 'rank' | 'tone'> {
  if (taken) return { rank: risksLife(kind) ? 'taken' : 'other', tone: 'taken' }
  return { rank: ranks.includes(kind) ? kind : 'other', tone: risksLife(kind) ? 'life' : 'waiting' }
}

export const dotted = (...words: (string | false | undefined)[]): string => words.filter(Boolean).join(' · ')

export function kindName({ kind }: Pick<QueuePart, 'kind'>): string {
  const { t, te } = i18n.global
  return t(te(`queue.kind.${kind}`) ? `queue.kind.${kind}` : 'queue.kind.other')
}

const nameOf = (p: QueuePart) => p.who || p.number || (p.outside && i18n.global.t('queue.stranger'))

/** An item's row, as far as the item tells it. A drawer adds what it knows. */
export const rowOf = ({ id, lead }: Pick<QueueItem, 'id' | 'lead'>): Matter => ({
  id, ...standing(lead.kind, !!lead.taken_by), title: dotted(kindName(lead), nameOf(lead)), line: lead.words,
  since: lead.since || undefined, due: lead.due, exercise: lead.exercise,
})

/** Leaves out the entries that don't apply, as in `some(mayCall && call, write)`. */
export const some = <T>(...all: (T | false | 0 | '' | null | undefined)[]): T[] => all.filter(Boolean) as T[]
