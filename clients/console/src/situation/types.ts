import type { NodeInfo } from '../wire/types'

export type Kind =
  | 'text' | 'report' | 'warning' | 'step'
  | 'alert' | 'incident' | 'person' | 'order' | 'call' | 'site' | 'link' | 'gateway' | 'node' | 'trouble' | 'talk' | 'request' | 'unsigned'
/** One item that a commander should know about (clients/wire/situation.go). */
export interface Item {
  kind: Kind; id: string; state?: string; who?: string; what?: string; where?: string; by?: string; since?: number; count?: number; of?: number;
  names?: string[]; to_call?: number; overdue?: number; exercise?: string
}
export interface Situation {
  site: string; exercise?: string; node: string; version: string; time: number; nodes: NodeInfo[]; items: Item[]; counts: Partial<Record<Kind, number>>
  real_warnings?: string[]
}
/** A screen's link in the list of the administration. */
export interface ScreenLink { id: string; name: string; expires?: number; by: string; at: number; revoked?: number; revoked_by?: string }
