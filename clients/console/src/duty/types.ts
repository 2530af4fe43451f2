import type { Missed } from '../delivery/summary'
import type { Alert, Burst, CallRecord, Conference, Handover, ID, Message, Num, Receipt, RollCall } from '../wire/types'

/** An incident (警情). Its running time counts from `began`. */
export interface Incident {
  id: ID; title: string; place?: string; level?: number; state: 'open' | 'closed'; result?: string; by: string; position?: Num
  opened: number; began: number; closed?: number; closed_by?: string; exercise?: string
}
export type ItemKind = 'message' | 'alert' | 'call' | 'order' | 'entry' | 'burst' | 'conference' | 'unit'
export interface Thing { kind: ItemKind; key: string }
export interface IncidentItem extends Thing { incident: ID; at: number; by: string }
/** An entry of the duty log that is no object of its own. */
export interface Entry {
  id: ID; at: number; kind: 'note' | 'patched' | 'parted' | 'incident' | 'node_down' | 'node_up' | 'link_down' | 'link_up' | `report_${string}`
  by: string; position?: Num; text: string; exercise?: string
  groups?: Num[]; incident?: ID; change?: Partial<Pick<Incident, 'title' | 'place' | 'level' | 'state' | 'result'>>; corrects?: ID; corrected?: ID
  /** Accepted by this node without a quorum. */
  held?: boolean
}
/** An order, a warning or a call list, and whom it hasn't reached. */
export interface Shortfall { id: ID; kind: string; at: number; by: string; title: string; exercise?: string; unreached: Missed[]; more?: number }
/** A warning, a change of one, or a call list. */
export interface LoggedNotice {
  id: ID; kind: string; at: number; by: string; title: string; exercise?: string
  tally: { listed: number; delivered: number; confirmed: number }
}
export interface Login { at: number; user: string; action: string; from?: string }

/** What happened at a position during a period, or in an incident. */
export interface Happenings {
  messages?: Message[]; receipts?: Receipt[]; alerts?: Alert[]; calls?: CallRecord[]; roll_calls?: RollCall[]; handovers?: Handover[]; entries?: Entry[]
  bursts?: Burst[]; conferences?: Conference[]; logins?: Login[]; shortfalls?: Shortfall[]; notices?: LoggedNotice[]
}
export interface IncidentInfo extends Happenings { incident: Incident; items: IncidentItem[] }
