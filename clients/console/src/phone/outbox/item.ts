import type { OwnStep } from '../../warnings/own'
import type { Activity, ID, Num, Precedence, ReceiptState, ReportForm, ReportStage, Statement } from '../../wire/types'

/** A file as the phone keeps it: as octets, since Safari loses blobs that it has stored. */
export interface Kept { name: string; type: string; data: ArrayBuffer }

/** The content of an outbox item. */
export type Task =
  | { kind: 'alert'; group?: Num; lat?: number; lon?: number; text?: string }
  /** Withdraws an alert that was raised by mistake. */
  | { kind: 'recall'; alert: ID }
  /** `order` is confirmed directly if the user isn't a recipient of the order's message. */
  | { kind: 'receipt'; message?: ID; order?: ID; state: ReceiptState }
  | { kind: 'head_count'; order: ID; moved: number }
  | { kind: 'notice'; notice: ID; state: OwnStep }
  | { kind: 'answer'; notice: ID; said: Statement }
  /** Without a recipient it goes to the duty room. `fit`: shrink its pictures for the link. `later`: send it last. */
  | { kind: 'message'; to: Num[]; text: string; precedence: Precedence; files: number; fit: boolean; later?: boolean }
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
    case 'status': case 'fix': return 7
  }
}

/** The next item to send in a lane. Only items of the user `by` count: an earlier user's need a manual retry. */
export function next(items: Item[], lane: Lane, by: string, skipped?: Set<ID>): Item | undefined {
  const awaitsReport = ({ task }: Item) =>
    task.kind === 'report_photo' && items.some((r) => r.id === task.report && r.state !== 'held')
  return items
    .filter((i) => i.state === 'waiting' && i.by === by && laneOf(i) === lane && !awaitsReport(i) && !skipped?.has(i.id))
    .sort((a, b) => rank(a) - rank(b) || a.at - b.at)[0]
}

/** The queued fixes or statuses that a newer one makes obsolete: the server keeps only the latest. */
export const overtaken = (items: Item[], by: Item): Item[] => (['fix', 'status'].includes(by.task.kind)
  ? items.filter((i) => i.task.kind === by.task.kind && i.id !== by.id && i.at <= by.at)
  : [])
