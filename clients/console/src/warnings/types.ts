import type { Place } from '../typed/place'
import type { Attachment, ID, Num } from '../wire/types'

export const colours = ['blue', 'yellow', 'orange', 'red'] as const
export type Colour = (typeof colours)[number] | 'unknown'
export type Kind = 'alert' | 'update' | 'extension' | 'cancel' | 'expiry' | 'call_list'
export type Means = 'page' | 'text' | 'call' | 'radio' | 'operator' | 'outlet'

export interface Circle { centre: Place; metres: number }
export interface Shapes { polygons: Place[][]; circles: Circle[] }
export interface Zone extends Partial<Shapes> { divisions?: string[]; lines?: Place[][] }
export interface Text {
  language?: string; event?: string; issuer?: string; places?: string[]; headline?: string; description?: string; instruction?: string
  wordings?: { means: string; text: string }[]
}
/** One hazard in one area. Its times are RFC 3339, as in CAP. */
export interface Part {
  hazard?: string; colour: Colour; period: { onset?: string; expires?: string; event_ends?: string }; area?: Zone[]; texts?: Text[]; all_clear?: boolean
}
export interface Warning { id: { sender: string; identifier: string }; scope: string; parts?: Part[] }
export interface Audience { duties?: string[]; units?: Num[]; groups?: Num[]; named_only?: boolean; announce?: Num[] }
export interface Rule { name: string; confirm: boolean; unread_s: number; read_s: number; again_s: number; rounds: number; overdue_s: number }

/** Each step includes those who got further. to_call includes calling and overdue. */
export interface Tally {
  listed: number; sent: number; delivered: number; read: number; confirmed: number; must_confirm: number; to_call: number; calling: number; overdue: number
  /** bounced: those who are both sent and unreachable. */
  unreachable?: number; bounced?: number
}
export interface Attempt {
  id: ID; means: Means; via?: string; began: number; ended?: number; outcome?: string; reason?: string; detail?: string
}

/** One message of a warning (预警), or a call list (叫应). */
export interface Notice {
  id: ID; kind: Kind; title: string; text?: string; colour: Colour; warning?: Warning; audience: Audience; exercise?: string
  recording?: Attachment; original?: Attachment; signed?: boolean; notes?: string[]
  by: string; at: number; source?: string; above?: number[]; below?: number[]; watched?: number; replaces?: ID[]; replaced_by?: ID; orphan?: boolean
  rules?: Rule[]; listed?: number; elsewhere?: boolean; ended?: number; cause?: string
}
export interface SiteTally extends Tally { site: number; name: string; came: number }
/** A site that hasn't said that it has a notice. It has no reason while the notice was only just sent. */
export interface SilentSite { site: number; name: string; reason?: string }
/** A site below that has stopped sending. The tally has its people as waiting. */
export interface StalledSite { site: number; name: string; people: number }
export interface Gaps { notice: ID; silent?: SilentSite[]; stalled?: StalledSite[]; outlets?: Attempt[] }
export interface NoticeInfo extends Notice {
  tally: Tally; sites?: SiteTally[]; outlets?: Attempt[]; silent?: SilentSite[]; unlisted?: SiteTally[]
  stalled?: StalledSite[]; foreign?: { number: number; name: string }[]
}
export interface Progress { notice: ID; tally: Tally; recipients?: Recipient[] }

export interface Proof { at: number; means: Means; via?: string; note?: string }
export interface Recipient {
  site: number; unit: Num; name: string; duty?: string; division?: string; why: string; rule?: number; must_confirm?: boolean; listed: number
  sent?: Proof; delivered?: Proof; read?: Proof; confirmed?: Proof
  deputy?: Num; covered?: number; overdue?: number; calling?: boolean; taken?: { by: string; at: number }; calls?: number; attempts?: Attempt[]
  unreachable?: string; unplaced?: number; stand_in?: { for: string; open?: boolean; agreed?: number }
}

/** A notice as one of its recipients sees it. */
export interface OwnNotice {
  id: ID; kind: Kind; colour: Colour; title: string; description?: string; instruction?: string; issuer?: string; exercise?: string; at: number
  ends?: number; replaces?: ID[]; cause?: string; delivered?: number; read?: number; confirmed?: number
}
export type Step = 'delivered' | 'read' | 'confirmed'

export const textFields = ['headline', 'description', 'instruction', 'short', 'spoken'] as const
export type Texts = Record<(typeof textFields)[number], string>
export interface Template extends Texts { hazard: string; colour: Colour; hours: number; revision: number }
export interface Draft extends Partial<Texts>, Partial<Shapes> {
  hazard: string; colour: Colour; divisions?: string[]; place?: string; issuer?: string; starts?: number; ends?: number
  recording?: Attachment; audience: Audience; actual?: boolean
}
export interface Preview {
  warning: Warning; short: string; spoken: string; exercise?: string; notes?: string[]; people: number; unknown: number
  unreachable?: number; unreached?: Recipient[]; no_speech?: boolean
}
export interface Imported {
  id?: ID; identifier?: string; title?: string; result: 'taken' | 'repeated' | 'ignored' | 'refused'; reason?: string; detail?: string
}

/** A division that the site knows. centre is the middle of its people's positions. */
export interface KnownDivision { code: string; name?: string; own?: boolean; people: number; centre?: Place }
