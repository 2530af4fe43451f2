import type { OwnStep } from '../../warnings/own'
import type { Activity, ID, Num, Precedence, ReceiptState, ReportForm, ReportStage, Statement } from '../../wire/types'

/** A file as the phone keeps it: as octets, since Safari loses blobs that it has stored. */
export interface Kept { name: string; type: string; data: ArrayBuffer }

/** The content of an outbox item. */
export type Task =
  | { kind: 'alert'; group?: Num; lat?: number; lon?: number; text?: string }
  /** Withdraws an alert that was raised by mistake. `unsure`: the site may never have got it. */
  | { kind: 'recall'; alert: ID; unsure?: boolean }
  /** "I am safe". `matter` is missing if the site hadn't got the call for help yet. */
  | { kind: 'safe'; matter?: ID }
  /** `order` is confirmed directly if the user isn't a recipient of the order's message. */
  | { kind: 'receipt'; message?: ID; order?: ID; state: ReceiptState }
  | { kind: 'head_count'; order: ID; moved: number }
  | { kind: 'notice'; notice: ID; state: OwnStep }
  | { kind: 'answer'; notice: ID; said: Statement }
  /**
   * Without a recipient it goes to the duty room. `fit`: shrink its pictures for the link. `later`: send it last.
   * `sos`: it was spoken during a call for help, and the site takes it for one.
   */
  | {
    kind: 'message'; to: Num[]; text: string; precedence: Precedence; files: number; fit: boolean
    later?: boolean; sos?: boolean
  }
  /** thread: the same in all reports about one incident. */
  | { kind: 'report'; thread: ID; stage: ReportStage; form: ReportForm }
  | { kind: 'report_photo'; report: ID; files: 1; fit: boolean }
  | { kind: 'status'; activity: Activity }
  | { kind: 'fix'; lat: number; lon: number; accuracy_m?: number; at: number }

/** held: one node has stored the item, but the site hasn't accepted it yet. */
export type ItemState = 'waiting' | 'held' | 'refused'
export interface Item {
  id: ID; at: number; by: string; task: Task; state: ItemState; reason?: string; started?: number
  /** `at` by the server's clock. The phone's clock may be set while the item waits. */
  atServer?: number
  /** A node without a quorum has it, and its desks show it. The phone keeps it only in case that node dies. */
  spare?: boolean
}

/** The reason of an item that the server's disk had no room for. It keeps waiting, and is tried again. */
export const NO_ROOM = 'no_room'
export const lacksRoom = (i: Item): boolean => i.state === 'waiting' && i.reason === NO_ROOM

/** Lanes send side by side, so that no photo keeps a text waiting, and nothing a call for help. */
export type Lane = 'help' | 'quick' | 'files'
export function laneOf({ task }: Item): Lane {
  if (task.kind === 'alert' || task.kind === 'recall') return 'help'
  return 'files' in task && task.files > 0 ? 'files' : 'quick'
}

const precedences: Precedence[] = ['flash-override', 'flash', 'immediate', 'priority', 'routine']

/** The sending order: lower ranks go first. */
export function rank({ task }: Item): number {
  switch (task.kind) {
    case 'alert': case 'recall': return 0
    case 'notice': case 'answer': case 'head_count': return 1
    case 'receipt': return task.state === 'signed' ? 1 : 8
    case 'message': return 2 + precedences.indexOf(task.precedence) + (task.later ? 10 : 0)
    case 'report': case 'report_photo': return 2 + precedences.indexOf('immediate')
    case 'safe': return 2 + precedences.indexOf('routine')
    case 'status': case 'fix': return 7
  }
}

export const isPartOfSos = ({ task }: Item): boolean => task.kind === 'alert' || (task.kind === 'message' && !!task.sos)

/** "I am safe" mustn't pass a call for help from before it, nor be passed by a later one, which it would take back. */
function mustFollow(item: Item, earlier: Item): boolean {
  if (earlier.state !== 'waiting' || earlier.by !== item.by || earlier.at >= item.at) return false
  if (item.task.kind === 'safe') return isPartOfSos(earlier) || earlier.task.kind === 'status'
  return earlier.task.kind === 'safe' && ['message', 'status'].includes(item.task.kind)
}

/** The next item to send in a lane. Only items of the user `by` count. */
export function next(items: Item[], lane: Lane, by: string, skipped?: Set<ID>): Item | undefined {
  const awaitsReport = ({ task }: Item) =>
    task.kind === 'report_photo' && items.some((r) => r.id === task.report && r.state !== 'held')
  return items
    .filter((i) => i.state === 'waiting' && i.by === by && laneOf(i) === lane && !awaitsReport(i) && !skipped?.has(i.id))
    .filter((i) => !items.some((earlier) => mustFollow(i, earlier)))
    .sort((a, b) => rank(a) - rank(b) || a.at - b.at)[0]
}

/** The server keeps only the latest fix and status, and a caller who presses the key again is no longer safe. */
const replaces: Partial<Record<Task['kind'], Task['kind']>> = { fix: 'fix', status: 'status', alert: 'safe' }

/** The queued items that a newer one makes obsolete. */
export const overtaken = (items: Item[], by: Item): Item[] =>
  items.filter((i) => i.task.kind === replaces[by.task.kind] && i.id !== by.id && i.at <= by.at)
