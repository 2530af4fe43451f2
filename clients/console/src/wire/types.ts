// The objects of the client protocol (clients/wire, fusion/state) by their JSON names. Times are in
// milliseconds UTC.
import type { Item as SituationItem } from '../situation/types'

export type Num = number
export type ID = string
export type Talk = string
export type Precedence = 'flash-override' | 'flash' | 'immediate' | 'priority' | 'routine'
export const precedences: Precedence[] = ['flash-override', 'flash', 'immediate', 'priority', 'routine']
export type Role = 'dispatcher' | 'commander' | 'operator' | 'auditor' | 'unit' | 'system_admin' | 'security_admin' | 'audit_admin'
export const roles: Role[] = ['dispatcher', 'commander', 'operator', 'auditor', 'unit', 'system_admin', 'security_admin', 'audit_admin']

export interface Group {
  number: Num; name: string; kind: 'talk' | 'broadcast' | 'temporary'; priority: number; precedence: Precedence; talk_limit?: number; open: boolean;
  ends?: number; revision: number
}
export interface Member { group: Num; unit: Num; talk: boolean; priority: number }
export interface Unit { number: Num; name: string; kind: 'person' | 'phone' | 'terminal' | 'gateway'; org?: string; revoked?: boolean; revision: number }
/** A unit's entry in the address book. */
export interface Contact { unit: Num; mobiles: string[]; duty?: string; division?: string; deputy?: Num; superior?: Num; revision: number }
export interface User { name: string; unit: Num; roles: Role[]; disabled?: boolean; must_change?: boolean; totp?: boolean; revision: number }
export interface Extension { unit: Num; username: string; class: string; vad: boolean; revision: number }
export interface Position {
  incident?: ID; number: Num; name: string; phones?: Num[]; duty_phone?: Num; overflow?: Num; occupant?: string; since?: number; revision: number
}
export interface Handover { id: ID; position: Num; from: string; to: string; at: number; note?: string; alerts?: ID[]; patches?: ID[]; unsigned?: ID[] }
export interface Patch { id: ID; name: string; groups: Num[]; by: string; at: number }
export interface Attachment { hash: string; name: string; type: string; size: number }
/** A file from another site that is still arriving. */
export interface Content { hash: string; name?: string; size: number; from: number; since: number; have: number; gone?: boolean; of: ID[] }
export interface Message {
  id: ID; from: Num; by?: string; from_position?: Num; to: Num[]; text: string; attachments?: Attachment[]; precedence: Precedence
  lifetime?: number; sign?: boolean; exercise?: string; hlc: number; at: number; seq: number; expired?: boolean
  duty_room?: boolean; passed_on?: boolean
  /** It came by SMS, satellite telephone or Beidou. A stranger's message is from 0. */
  outside?: { number: string; name?: string; texts?: number; read_by?: string }
  /** Accepted by this node without a quorum, so it isn't in the record yet. */
  held?: boolean
}
export type ReceiptState = 'accepted' | 'delivered' | 'read' | 'signed'
export const receiptStates: ReceiptState[] = ['accepted', 'delivered', 'read', 'signed']
export interface Receipt { message: ID; recipient: Num; state: ReceiptState; steps: { state: ReceiptState; at: number; by?: string }[] }
export interface Alert {
  id: ID; unit: Num; by?: string; group?: Num; text?: string; lat?: number; lon?: number; state: 'raised' | 'acknowledged' | 'cleared'; raised: number
  acked_at?: number; acked_by?: string; acked_position?: Num; cleared_at?: number; cleared_by?: string; result?: string; exercise?: string; stage: number
  /**
   * came: when this site learned of another site's alert. calls: the sites that were asked to take it, and
   * whether they have received it.
   */
  came?: number; calls?: { from: number; to: number; at: number; had?: boolean }[]
  /** Further presses of the same key: how many in all, the latest, their request IDs, and the alert that continues this one. */
  presses?: number; pressed?: number; gathered?: ID[]; into?: ID
}
export interface Burst {
  id: ID; groups?: Num[]; call?: ID; talker: Num; name: string; start: number; duration_ms: number; codec: string; file: string; size: number
  peaks?: string; precedence: Precedence; emergency?: boolean; end_cause: string; not_live?: boolean; site?: number; exercise?: string; seq: number
  /** late: from another site, and not heard here live. arrived: when its recording arrived. */
  late?: boolean; arrived?: number
  /** The recording is a low-rate one from a thin bearer. The full one follows. */
  thin?: boolean
}
export interface CallRecord {
  id: ID; from?: Num; from_name: string; outside?: boolean; to?: Num; to_digits?: string; position?: Num; by?: string; start: number; answered?: number
  end: number; result: 'answered' | 'missed' | 'busy' | 'refused' | 'failed'; returned?: boolean; exercise?: string
}
/** 点名: a list of units that are called one after the other. */
export interface RollCall {
  id: ID; group: Num; lines: number; by: string; node: string; start: number; end?: number; cause?: 'done' | 'stopped' | 'interrupted'; called: RollEntry[]
  /** An order that was announced and has to be confirmed, instead of calls. */
  order?: string; groups?: Num[]; message?: ID; unheard?: boolean; unwritten?: boolean; exercise?: string
  /** The other site that gave the order. The list then has only our people. */
  site?: number
}
/** absent: a member who was offline when the order was given. */
export interface RollEntry {
  absent?: boolean; name?: string; net?: string; how?: string; unit: Num; state: 'waiting' | 'calling' | 'answered' | 'silent'; at?: number; tries?: number;
  call?: ID; offline?: boolean
}
/** A unit's last position in WGS 84. */
export interface Fix { unit: Num; lat: number; lon: number; accuracy_m?: number; at: number; exercise?: string }
/** A drawing under the positions. */
export interface Layer { id: ID; name: string; hash: string; size: number; by: string; at: number }
/** 失联: a person has declared a site lost. heard: when it was heard again. */
export interface Lost { site: number; at: number; by: string; tried: Means[]; lacking?: Means[]; note?: string; heard?: number; ended_by?: string }
export type Means = 'phone' | 'satphone' | 'radio' | 'shortwave' | 'beidou' | 'neighbour' | 'messenger'
export const means: Means[] = ['phone', 'satphone', 'radio', 'shortwave', 'beidou', 'neighbour', 'messenger']
export interface Audit {
  seq: number; at: number; by: string; action: string; target?: string; result: string; from?: string; detail?: string; prev: string; hash: string
}
export interface Event { seq: number; at: number; type: string; key: string; gone?: boolean; data?: unknown }

export interface Me { user: User; unit: Unit; rights: string[]; position?: Position }
export interface LoginReply { token?: string; expires?: number; needs_totp?: boolean; me?: Me; nodes?: NodeInfo[] }
/** down: the reporting node can't reach it. */
export interface NodeInfo { node?: string; url: string; media?: string[]; down?: boolean }
export interface SiteInfo {
  number: number; name: string; code?: string; parent?: number; exercise?: string; version: string; node: string; nodes: NodeInfo[]; trunks?: string[];
  telephones?: { host: string; udp?: number; tcp?: number; tls?: number }; emergency?: Record<string, string>; incarnation?: number
  duty_number?: string
}
export type NodeCondition = 'serving' | 'behind' | 'island' | 'faulty' | 'unreachable' | 'joining' | 'draining' | 'removed'
export interface NodeState {
  node: string; url?: string; media?: string[]; address?: string; role?: 'joining' | 'learner' | 'voter' | 'removed'; wish?: string; why?: string;
  state: NodeCondition
  here?: boolean; leader?: boolean; reachable: boolean; via?: string; since?: number; heard?: number; lag?: number; held?: number; fault?: string;
  status?: Status
}
/** A telephone's registration. unit is missing if no unit has this account. */
export interface Registration {
  user?: string; unit?: Num; at: { from: string; transport: string; node: string; expires: number }[];
  failed?: { at: number; from: string; node: string; why: string }
}
/** A gateway (网关) to a foreign system. bars: -1 if unknown. */
export interface GatewayState {
  name: string; node: string; kind: string; device?: string; port?: string; up: boolean; since?: number; signal?: string; bars: number; fault?: string;
  why?: string
  channels: GatewayChannel[]; facts: { name: string; value: string }[]; bad?: Record<string, number>
}
export interface GatewayChannel {
  name: string; unit: Num; up: boolean; groups: Num[]; nets: string[]; own_kind?: boolean; heard?: string; sends?: string; group?: Num; closed?: string;
  last?: number
  bursts: number; refused: number; sent: number; failed: number
}
export interface SiteQueue { count: number; octets: number; drain_ms?: number }
export interface SiteLink {
  node: string; bearer: string; remote: string; since: number; down?: number; ready: boolean; rate: number; queue: SiteQueue[]; drain_ms: number;
  others?: boolean; one_way?: boolean; clear?: boolean; trouble?: string
}
export interface SiteState {
  site: number; name: string; code?: string; parent?: number; state: 'reachable' | 'forwarded' | 'one_way' | 'cut_off' | 'expelled'; via?: number[];
  links: SiteLink[]; heard?: number; expelled?: number; waiting: number; octets: number
  queue: SiteQueue[]; acked: number; taken: number; blocked?: number; on_the_way?: number; explained?: string
  live?: boolean; live_groups?: number; live_bursts?: number; live_room?: number; lost?: Lost
  release?: string; cluster_version?: number; shows_warnings?: boolean; shows_long_texts?: boolean
  unshown?: { messages?: number; reports?: number; warnings?: number }
  incarnation?: string; rivals?: { incarnation: string; since: number; address?: string }[]; our_rivals?: string[]; missing?: number
}
export type CarriageState = 'waiting' | 'arrived' | 'unshown' | 'expired' | 'evicted' | 'live' | 'late' | 'thin' | 'gone'
export interface Carriage { message: ID; site: number; state: CarriageState; at: number; sketched?: boolean }
/** A report about a message by a node with other bundle software. */
export interface CarriageReport { node: string; what: 'received' | 'forwarded' | 'delivered' | 'deleted'; reason?: string; at: number }
export interface CarriageHop { site: number; node: string; bearer: string; up: boolean; ahead: number; arrives: number }
export interface CarriageInfo extends Carriage {
  name: string; handed?: number; hops?: CarriageHop[]; passed?: CarriageHop[]; explained?: string; reports?: CarriageReport[]
}
export type EditState = 'pending' | 'accepted' | 'refused' | 'withdrawn'
export interface Overlay {
  group: Num; request: ID; wanted: Group; home: Group; state: EditState; overtaken?: boolean; by: string; at: number; note?: string; answered?: string;
  answer_at?: number
}
export interface GroupRequest {
  id: ID; site: number; group: Num; wanted: Group; seen: Group; state: EditState; by: string; at: number; note?: string; answered?: string; answer_at?: number
}
export interface Upload { id: ID; offset: number; size: number; done: boolean; file?: Attachment }
export interface SeatInfo { unit?: Num; name: string; via: string; talk: boolean; speaks?: boolean }
/** 会商: a full-duplex group with a chair. */
export interface Mark { on: boolean; at?: number }
export interface Conference {
  id: ID; group: Num; name: string; by: string; opener?: Num; start: number; end?: number; line: Num[]; chair?: Num; locked: Mark; quiet: Mark; sources: ID[];
  away?: number[]
}
export interface Attendee {
  conference: ID; group: Num; who: string; unit?: Num; name: string; via?: string; node?: string; site?: number; called?: number;
  stays: { came: number; left?: number }[]; talked?: number; muted: Mark; removed: Mark; hand: Mark
}
export interface Minute { id: ID; conference: ID; group: Num; at: number; by: string; kind: string; on?: boolean; who?: string; text?: string }
export interface TalkState {
  talk: Talk; patch?: ID; seats: SeatInfo[]; talker?: Num; name?: string; burst?: ID; since?: number; emergency?: boolean; net?: string; alarms?: Num[];
  queue?: SeatInfo[]; hearing: number; deaf?: string[]
}
export interface CallInfo {
  id: ID; state: 'ringing' | 'queued' | 'dialling' | 'answered' | 'held' | 'in_group' | 'ended'; from?: Num; from_name?: string; digits?: string;
  outside?: boolean; exercise?: string
  to?: Num; position?: Num; group?: Num; by?: string; by_unit?: Num; talk?: Talk; floor?: boolean; since: number; cause?: string
}
export interface Presence { unit: Num; online: boolean; via?: string; ways?: string[]; node?: string; since: number; heard?: number }
export interface Status {
  node: string; version: string; uptime_s: number; time: number; leader: boolean; quorum: boolean; degraded: string[]; disk_free: number; disk_total: number
  consoles: number; phones: number; calls: number; talking: number; rss: number; clock_error_ms: number; files_lacking?: number; power?: Power
  nodes?: NodeInfo[]; faults?: SituationItem[]
}
export interface Power {
  ups: string; known: boolean; on_battery?: boolean; low?: boolean; replace?: boolean; charge?: number; runtime_s?: number; since?: number; text?: string;
  fault?: string
}
export type IndicationKind = 'granted' | 'taken' | 'denied' | 'idle' | 'revoked' | 'queued' | 'unqueued' | 'ended'
export interface Indication {
  talk: Talk; kind: IndicationKind; request?: ID; burst?: ID; talker?: Num; name?: string; site?: number; emergency?: boolean; precedence: Precedence;
  cause?: string
  place?: number; limit?: number; hearing: number
}
export interface Stream { burst: ID; talk: Talk; talker: Num; name: string; emergency?: boolean; precedence: Precedence }
export type VideoKind = 'console' | 'screen' | 'body' | 'drone' | 'mobile' | 'fixed' | 'field'
export const videoKinds: VideoKind[] = ['body', 'drone', 'mobile', 'fixed', 'field', 'console', 'screen']
/** A source of pictures. */
export interface VideoSource {
  id: ID; name: string; kind: VideoKind; codec?: string; unit?: Num; groups?: Num[]; site?: number; place?: string; numbers?: string[]; folder?: string;
  online: boolean; powers?: ('steers' | 'records' | 'speaks' | 'sounds' | 'plays')[]
  /** The user who steers the camera. Others are locked out for some seconds. */
  steered_by?: string
}
/** A requested still or clip. It arrives as a message with this ID. */
export interface PictureRequest {
  id: ID; source: ID; site: number; group: Num; unit: Num; text: string; from: number; seconds?: number; precedence: Precedence; by: string; at: number;
  state: 'asked' | 'sent' | 'refused'; reason?: string
}
/** What a slot shows from now on. Without a source: nothing more, and why. */
export interface VideoSlot { slot: number; source: ID; step?: 'moving' | 'slower' | 'stills' | 'nothing'; layer?: number; every_ms?: number; why?: string }
/** A movement with speeds from -1 to 1 (right, up and in are positive), or a preset. */
export interface VideoSteer { pan?: number; tilt?: number; zoom?: number; preset?: number; do?: 'go' | 'set' | 'forget' }
export interface VideoPreset { number: number; name: string }
/** A period recorded by a node. until: when it will be deleted. */
export interface VideoRecording {
  source: ID; name: string; folder?: string; from: number; to: number; size: number; kept?: boolean; live?: boolean; node?: string; until?: number
}
export interface VideoClip { name: string; from: number; to: number; size?: number }
export interface ImportLine {
  line: number; number?: Num; name?: string; action: string; error?: string; detail?: string; warnings?: { warning: string; detail: string }[]; left?: string[];
  cells: Record<string, string>; sheet?: string
}
/** A sheet, or cells of one kind, that an import leaves out. */
export interface ImportOmission {
  reason: string; sheet?: string; column?: string; head?: string; line: number; example: string; count: number
}
/** An import of a list of people, also while its account sheets wait to be printed. */
export interface Import {
  id: ID; name: string; by: string; at: number; state: 'reading' | 'checked' | 'refused' | 'running' | 'waiting' | 'done' | 'stopped'; sheet?: string;
  ignored?: string[]; worksheets?: string[]; omitted?: ImportOmission[]
  rows: number; done: number; new: number; changed: number; errors: number; warned: number; left: number; error?: string; detail?: string; sheets: number
}
export interface AccountSheet { line: number; number: Num; name: string; user?: string; password?: string; username?: string; secret?: string }
export interface List<T> { items: T[] | null; next?: string }
