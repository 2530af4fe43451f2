// Written by `go generate ./clients/api` from the routes and their types. Don't edit it.
// Times are in milliseconds UTC, unless the Go type says otherwise.

export interface List<T> {
  items: T[]
  next?: string
}

/** state.Absence */
export interface Absence {
  id?: ID
  unit: Num
  from: number
  to: number
  stand_in?: Num
}

/** wire.AccountSheet */
export interface AccountSheet {
  line: number
  number: Num
  name: string
  user?: string
  password?: string
  username?: string
  secret?: string
}

/** state.Act */
export type Act =
    | 'call'
    | 'lock'
    | 'quiet'
    | 'mute'
    | 'remove'
    | 'hand'
    | 'lead'
    | 'show'
    | 'decide'
    | 'note'
    | 'end'
    | 'away'

/** state.Activity */
export type Activity = 'standby' | 'en_route' | 'on_scene' | 'needs_support'

/** wire.AdminApproval */
export interface AdminApproval {
  user: string
  until?: number
}

/** state.Alert */
export interface Alert {
  id: ID
  unit: Num
  by?: string
  group?: Num
  text?: string
  lat?: number
  lon?: number
  state: AlertState
  raised: number
  acked_at?: number
  acked_by?: string
  acked_position?: Num
  cleared_at?: number
  cleared_by?: string
  exercise?: string
  stage: number
  came?: number
  calls?: AlertCall[]
  result?: string
  zone?: boolean
  device?: string
  presses?: number
  pressed?: number
  first?: number
  gathered?: ID[]
  into?: ID
  carries?: Carried
}

/** state.AlertCall */
export interface AlertCall {
  from: number
  to: number
  at: number
  had?: boolean
  down?: boolean
}

/** wire.AlertDeed */
export interface AlertDeed {
  position?: Num
  result?: string
  press?: ID
  presses?: number
}

/** wire.AlertRequest */
export interface AlertRequest {
  group?: Num
  text?: string
  lat?: number
  lon?: number
  age_ms?: number
  pressed?: number
}

/** state.AlertState */
export type AlertState = 'raised' | 'acknowledged' | 'cleared'

/** state.Annotation */
export interface Annotation {
  id: ID
  kind: 'point' | 'line' | 'arrow' | 'area'
  points: AnnotationPoint[]
  text?: string
  symbol?:
    | 'shelter'
    | 'hazard'
    | 'blocked'
    | 'assembly'
    | 'medical'
    | 'supplies'
    | 'command'
    | 'landing'
  colour?: 'red' | 'orange' | 'blue' | 'green'
  about?: string
  danger?: boolean
  site: number
  by: string
  at: number
  exercise?: string
  only?: Num[]
}

/** state.AnnotationPoint */
export interface AnnotationPoint {
  lat: number
  lon: number
}

/** state.AnnotationShape */
export interface AnnotationShape {
  kind: 'point' | 'line' | 'arrow' | 'area'
  points: AnnotationPoint[]
  text?: string
  symbol?:
    | 'shelter'
    | 'hazard'
    | 'blocked'
    | 'assembly'
    | 'medical'
    | 'supplies'
    | 'command'
    | 'landing'
  colour?: 'red' | 'orange' | 'blue' | 'green'
  about?: string
  danger?: boolean
}

/** state.AnnotationSite */
export interface AnnotationSite {
  site: number
  name: string
  has: boolean
  why?: 'waiting' | 'release' | 'full' | 'sketch'
}

/** state.Answer */
export interface Answer {
  value: number
  at: number
  means: Medium
  via?: string
  whole?: boolean
}

/** wire.AnswerRequest */
export interface AnswerRequest {
  at_post?: boolean
  moved?: number
  whole?: boolean
  help?: boolean
  age_ms?: number
  alerted?: boolean
}

/** state.AnswerSum */
export interface AnswerSum {
  at_post: number
  away: number
  moved: number
  reporters: number
  help: number
}

/** state.AnswerSums */
export interface AnswerSums {
  total: AnswerSum
  places?: PlaceAnswers[]
}

/** state.Answers */
export interface Answers {
  at_post?: Answer
  moved?: Answer
  help?: Answer
}

/** state.Approval */
export interface Approval {
  user: string
  given: boolean
}

/** basemap.Estimate */
export interface AreaEstimate {
  tiles: number
  max_tiles: number
  size: number
  seconds: number
}

/** state.Arrangement */
export interface Arrangement {
  user: string
  name: string
  text: string
}

/** state.ArrivalReason */
export type ArrivalReason =
    | 'elsewhere'
    | 'old'
    | 'rule'
    | 'unplaced'
    | 'maybe_old'
    | 'ambiguous'
    | 'partial'
    | 'differs'
    | 'fuller'
    | 'duplicate'
    | 'replaced'
    | 'lifts_nothing'
    | 'released'
    | 'dismissed'
    | 'narrowed'

/** state.ArrivalState */
export type ArrivalState = 'folded' | 'shown' | 'held' | 'closed'

/** state.Asked */
export interface Asked {
  number: Num
  name: string
  answered?: number
  by?: string
  text?: string
}

/** state.Attachment */
export interface Attachment {
  hash: string
  name: string
  type: string
  size: number
}

/** state.Attempt */
export interface Attempt {
  id: ID
  means: Medium
  via?: string
  node: string
  began: number
  ended?: number
  outcome?: AttemptEnd
  detail?: string
  reason?: string
  stand_in?: boolean
  old_numbers?: boolean
}

/** state.AttemptEnd */
export type AttemptEnd =
    | 'sent'
    | 'failed'
    | 'postponed'
    | 'interrupted'
    | 'confirmed'
    | 'answered'
    | 'no_answer'
    | 'busy'
    | 'taken_over'
    | 'dropped'

/** state.Attendee */
export interface Attendee {
  conference: ID
  group: Num
  who: string
  unit?: Num
  name: string
  via?: string
  node?: string
  site?: number
  called?: number
  rings?: number
  seen?: number
  stays: Stay[]
  talked?: number
  muted: Mark
  removed: Mark
  hand: Mark
}

/** state.Audience */
export interface Audience {
  duties?: string[]
  units?: Num[]
  groups?: Num[]
  named_only?: boolean
  announce?: Num[]
}

/** state.Audit */
export interface Audit {
  seq: number
  at: number
  by: string
  action: string
  target?: string
  result: string
  from?: string
  detail?: string
  alg: string
  prev: string
  hash: string
}

/** delivery.Awaited */
export interface Awaited {
  site: number
  name: string
  arrived?: boolean
  postponed?: boolean
  lacks_files?: boolean
}

/** basemap.Map */
export interface BaseMap {
  id: string
  name: string
  source: 'builtin' | 'file' | 'server'
  format: 'vector' | 'raster'
  role: 'street' | 'imagery' | 'overlay'
  min_zoom: number
  max_zoom: number
  bounds: number[]
  tile_size: number
  layers?: string[]
  attribution?: string
}

/** wire.BatteryRequest */
export interface BatteryRequest {
  battery: number
  charging?: boolean
}

/** state.Bulletin */
export interface Bulletin {
  items?: BulletinItem[]
  more?: number
}

/** wire.BulletinInfo */
export interface BulletinInfo {
  site: number
  name: string
  at: number
  in_force: Bulletin
  ended?: BulletinItem[]
  link_down?: boolean
}

/** state.BulletinItem */
export interface BulletinItem {
  name: string
  colour: WarningColour
  level?: number
  place?: string
  since: number
  ends?: number
}

/** state.Burst */
export interface Burst {
  id: ID
  groups?: Num[]
  call?: ID
  talker: Num
  site?: number
  name: string
  start: number
  duration_ms: number
  heard_ms?: number
  codec: string
  file: string
  size: number
  peaks?: string
  precedence: Precedence
  emergency?: boolean
  end_cause: string
  not_live?: boolean
  exercise?: string
  seq: number
  keep?: boolean
  late?: boolean
  arrived?: number
  thin?: boolean
}

/** wire.BurstPage */
export interface BurstPage {
  items: Burst[]
  next?: string
  carriages?: Carriage[]
}

/** notify.CallForecast */
export interface CallForecast {
  people: number
  lines: number
  others?: number
  minutes: number
}

/** wire.CallInfo */
export interface CallInfo {
  id: ID
  state: 'ringing' | 'queued' | 'dialling' | 'answered' | 'held' | 'in_group' | 'ended'
  from?: Num
  from_name?: string
  digits?: string
  outside?: boolean
  to?: Num
  position?: Num
  group?: Num
  by?: string
  by_unit?: Num
  talk?: Talk
  floor?: boolean
  since: number
  cause?: string
  owner?: Num
  away?: 'holding' | 'silent'
  keying?: 'star' | 'voice' | 'yielding'
  returns?: boolean
  answered?: number
  trunk?: string
  video?: CallVideo
  exercise?: string
}

/** evidence.CallLedger */
export interface CallLedger {
  title: string
  tables: LedgerTable[]
}

/** notify.CallListDraft */
export interface CallListDraft {
  title: string
  text?: string
  recording?: Attachment
  audience: Audience
  rule?: CallRule
  actual?: boolean
}

/** state.CallPolicy */
export interface CallPolicy {
  edited: boolean
  rules: WarningRule[]
  lists: CallRule
  revision: number
}

/** state.CallRecord */
export interface CallRecord {
  id: ID
  from?: Num
  from_name: string
  outside?: boolean
  to?: Num
  to_digits?: string
  position?: Num
  by?: string
  start: number
  answered?: number
  end: number
  result: 'answered' | 'missed' | 'busy' | 'refused' | 'failed'
  returned?: boolean
  exercise?: string
}

/** state.CallRule */
export interface CallRule {
  name: string
  confirm: boolean
  unread_s: number
  read_s: number
  again_s: number
  rounds: number
  overdue_s: number
}

/** wire.CallVideo */
export interface CallVideo {
  state: 'offered' | 'waiting' | 'on' | 'refused' | 'insecure' | 'no_room' | 'lost'
  source?: ID
  shown?: ID
  sending?: string
  exceeds?: boolean
}

/** state.Carriage */
export interface Carriage {
  message: ID
  site: number
  state: CarriageState
  at: number
  sketched?: boolean
  patched?: number
  wide?: boolean
  reached?: number
  of?: number
}

/** wire.CarriageHop */
export interface CarriageHop {
  site: number
  node: string
  bearer: string
  up: boolean
  ahead: number
  arrives: number
  place?: number
}

/** wire.CarriageInfo */
export interface CarriageInfo {
  message: ID
  site: number
  name: string
  state: CarriageState
  at: number
  reached?: number
  of?: number
  handed?: number
  hops?: CarriageHop[]
  passed?: CarriageHop[]
  explained?: string
  reports?: CarriageReport[]
  needs_fast?: boolean
  thin?: ThinWay
}

/** wire.CarriageReport */
export interface CarriageReport {
  node: string
  what: 'received' | 'forwarded' | 'delivered' | 'deleted'
  reason?: string
  at: number
}

/** state.CarriageState */
export type CarriageState =
    | 'live'
    | 'late'
    | 'gone'
    | 'thin'
    | 'waiting'
    | 'arrived'
    | 'unshown'
    | 'expired'
    | 'evicted'
    | 'refused'
    | 'not_enrolled'

/** state.Carried */
export type Carried = 'plea' | 'casualties' | 'unread'

/** state.CheckupLine */
export interface CheckupLine {
  key: string
  kind: string
  name: string
  node: string
  result: CheckupResult
  cause?: string
  detail?: string
  at?: number
}

/** state.CheckupResult */
export type CheckupResult = 'pending' | 'passed' | 'failed' | 'unproved'

/** checkup.CheckupRow */
export interface CheckupRow {
  line: CheckupLine
  what: Phrase
  found: Phrase
  do: Phrase
}

/** checkup.CheckupSheet */
export interface CheckupSheet {
  id: ID
  serial: number
  by: string
  began: number
  ended?: number
  stopped?: string
  passed: number
  failed: number
  unproved: number
  pending: number
  rows?: CheckupRow[]
}

/** wire.CheckupWitness */
export interface CheckupWitness {
  key: string
  note: string
}

/** summary.City */
export interface City {
  name: string
  metres: number
  bearing: number
}

/** wire.ClockRequest */
export interface ClockRequest {
  ahead: number
}

/** wire.CodeTextRequest */
export interface CodeTextRequest {
  unit: Num
  page?: number
}

/** state.Conference */
export interface Conference {
  id: ID
  group: Num
  name: string
  by: string
  opener?: Num
  start: number
  end?: number
  goes_on?: number
  line: Num[]
  line_at?: number
  chair?: Num
  locked: Mark
  quiet: Mark
  sources: ID[]
  away?: number[]
}

/** wire.ConferenceDeed */
export interface ConferenceDeed {
  act: Act
  on?: boolean
  who?: string
  units?: Num[]
  number?: string
  digits?: string
  trunk?: string
  video?: boolean
  source?: ID
  text?: string
}

/** wire.ConferenceInfo */
export interface ConferenceInfo {
  conference: Conference
  attendees: Attendee[]
  minutes: Minute[]
}

/** wire.ConferenceRequest */
export interface ConferenceRequest {
  name: string
  line?: Num[]
  units?: Num[]
  groups?: Num[]
  sites?: number[]
}

/** state.Consent */
export interface Consent {
  location: boolean
  at?: number
}

/** state.Contact */
export interface Contact {
  unit: Num
  mobiles: string[]
  duty?: string
  revision: number
  division?: string
  deputy?: Num
  superior?: Num
  radios?: string[]
}

/** state.Content */
export interface Content {
  hash: string
  name?: string
  type?: string
  size: number
  from: number
  precedence: Precedence
  since: number
  have: number
  gone?: boolean
  of: ID[]
  sketch?: ContentSketch
}

/** state.ContentSketch */
export interface ContentSketch {
  state: 'asked' | 'here' | 'none'
  cut?: boolean
}

/** delivery.Counts */
export interface Counts {
  unreachable?: number
  waiting?: number
  sent?: number
  delivered?: number
  confirmed?: number
}

/** delivery.Advice */
export type DeliveryAdvice =
    | 'call'
    | 'radio'
    | 'in_person'
    | 'call_site'
    | 'report_by_phone'
    | 'check_plan'
    | 'see_warning'

/** delivery.Reason */
export type DeliveryReason =
    | 'offline'
    | 'only_mobile'
    | 'only_telephone'
    | 'only_radio'
    | 'only_text'
    | 'no_device'
    | 'vacant'
    | 'revoked'
    | 'deleted'
    | 'no_members'
    | 'no_answer'
    | 'no_receipt'
    | 'not_opened'
    | 'no_report'
    | 'other_site'
    | 'at_partner'
    | 'partner_away'
    | 'not_shared'
    | 'not_warned'
    | 'missing'
    | 'not_published'
    | 'link_down'
    | 'needs_fast'
    | 'not_enrolled'
    | 'cut_out'
    | 'orphaned'
    | 'new_server'
    | 'not_sent'
    | 'expired'
    | 'not_signed'
    | 'store_full'
    | 'refused'
    | 'patched_there'
    | 'old_release'
    | 'ended_there'

/** delivery.State */
export type DeliveryState = 'unreachable' | 'waiting' | 'sent' | 'delivered' | 'confirmed'

/** wire.Dependant */
export interface Dependant {
  kind: DependantKind
  name: string
}

/** wire.DependantKind */
export type DependantKind =
    | 'roster'
    | 'deputy'
    | 'superior'
    | 'plan'
    | 'run'
    | 'steps'
    | 'seat'
    | 'calls'
    | 'key'

/** state.Described */
export interface Described {
  incarnation: number
  seq: number
}

/** wire.DeskIncident */
export interface DeskIncident {
  incident: ID
}

/** wire.DeskLogin */
export interface DeskLogin {
  at: number
  user: string
  action: string
  from?: string
}

/** wire.Device */
export interface Device {
  kind: string
  label?: string
  online: boolean
  battery?: number
  charging?: boolean
  battery_at?: number
}

/** partner.DevicePreview */
export interface DevicePreview {
  name: string
  groups?: string[]
  messages: DisclosedMessage[]
  locations?: DisclosedLocation[]
  alerts?: DisclosedAlert[]
  warnings?: DisclosedWarning[]
}

/** partner.DisclosedAlert */
export interface DisclosedAlert {
  id: ID
  unit: ID
  name: string
  text?: string
  point?: AnnotationPoint
  raised: number
  taken?: boolean
  exercise?: boolean
}

/** partner.DisclosedAnnotation */
export interface DisclosedAnnotation {
  id: ID
  kind: string
  points: AnnotationPoint[]
  text?: string
  symbol?: string
  colour?: string
  danger?: boolean
  at: number
  exercise?: boolean
}

/** partner.DisclosedGroup */
export interface DisclosedGroup {
  id: ID
  name: string
  write?: boolean
  talk?: boolean
  joins?: ID
  exercises?: boolean
}

/** partner.DisclosedIncident */
export interface DisclosedIncident {
  id: ID
  title: string
  place?: string
  level?: number
  began: number
  closed?: boolean
  merged?: boolean
  point?: AnnotationPoint
  exercise?: boolean
}

/** state.DisclosedKind */
export type DisclosedKind =
    | 'incident'
    | 'locations'
    | 'alerts'
    | 'annotations'
    | 'warnings'
    | 'messages'
    | 'speech'

/** partner.DisclosedLocation */
export interface DisclosedLocation {
  id: ID
  name: string
  lat: number
  lon: number
  accuracy_m?: number
  at: number
  exercise?: boolean
}

/** partner.DisclosedMessage */
export interface DisclosedMessage {
  id: ID
  group: ID
  from: ID
  name: string
  text: string
  files?: number
  at: number
  flash?: boolean
  order?: boolean
  guest?: boolean
  exercise?: boolean
  calls_off?: ID
  stands_for?: ID
}

/** partner.DisclosedWarning */
export interface DisclosedWarning {
  id: ID
  title: string
  text?: string
  colour: string
  over?: boolean
  replaces?: ID
  at: number
  exercise?: boolean
}

/** state.Disclosure */
export interface Disclosure {
  id: ID
  partner: ID
  kinds: DisclosedKind[]
  incident?: ID
  groups?: Num[]
  area?: AnnotationPoint[]
  since?: number
  until: number
  write?: boolean
  joins?: ID
  exercises?: boolean
  earlier_orders?: boolean
  by: string
  at: number
  approved?: Signature
  ended?: number
  ended_by?: string
}

/** wire.DisclosureList */
export interface DisclosureList {
  items: Disclosure[]
  alone: boolean
  wait_ms: number
}

/** state.DisclosureScope */
export interface DisclosureScope {
  partner: ID
  kinds: DisclosedKind[]
  incident?: ID
  groups?: Num[]
  area?: AnnotationPoint[]
  since?: number
  until: number
  write?: boolean
  joins?: ID
  exercises?: boolean
  earlier_orders?: boolean
}

/** wire.DivisionRequest */
export interface DivisionRequest {
  code: string
}

/** dutyroster.DutyPost */
export interface DutyPost {
  roster: string
  post: string
  units?: Num[]
  absent?: Num[]
  until?: number
  ends: number
  gap?: string
}

/** state.DutyRoster */
export interface DutyRoster {
  name: string
  shifts: RosterShift[]
  revision: number
}

/** wire.EditAnswer */
export interface EditAnswer {
  id: ID
  accept: boolean
  note?: string
}

/** state.EditState */
export type EditState = 'pending' | 'accepted' | 'refused' | 'withdrawn'

/** wire.Edits */
export interface Edits {
  overlays: Overlay[]
  requests: GroupRequest[]
  shared: GroupSharing[]
  gaps: SharingGap[]
  sites: SiteName[]
}

/** state.EnrolledPhone */
export interface EnrolledPhone {
  id: ID
  invitation: ID
  name: string
  user: string
  unit: Num
  team?: boolean
  at: number
  ends?: number
  revoked?: number
  revoked_by?: string
  personal?: boolean
  claim?: Num
  waits?: boolean
  owner_stays?: boolean
}

/** state.Entry */
export interface Entry {
  id: ID
  at: number
  kind: EntryKind
  by: string
  position?: Num
  text: string
  groups?: Num[]
  incident?: ID
  change?: IncidentChange
  corrects?: ID
  corrected?: ID
  exercise?: string
  partner?: boolean
}

/** state.EntryKind */
export type EntryKind =
    | 'note'
    | 'patched'
    | 'parted'
    | 'incident'
    | 'node_down'
    | 'node_up'
    | 'link_down'
    | 'link_up'
    | 'status'
    | 'report_in'
    | 'report_phoned'
    | 'report_sent'
    | 'report_received'
    | 'report_waived'
    | 'report_merged'

/** wire.EntryRequest */
export interface EntryRequest {
  text: string
  incident?: ID
  corrects?: ID
}

/** wire.Equipment */
export interface Equipment {
  id: ID
  form: string
  name: string
  node?: string
  settings: Record<string, unknown>
  secrets?: string[]
  revision: number
  by: string
  at: number
}

/** wire.EquipmentChange */
export interface EquipmentChange {
  form: string
  settings: Record<string, unknown>
  secrets?: Record<string, string>
  revision: number
}

/** wire.EquipmentChoice */
export interface EquipmentChoice {
  value: string
  label: Phrase
  then?: 'serial_port' | 'host_port'
}

/** wire.EquipmentField */
export interface EquipmentField {
  key: string
  label: Phrase
  hint?: Phrase
  example?: string
  type:
    | 'text'
    | 'number'
    | 'duration'
    | 'switch'
    | 'pairs'
    | 'table'
    | 'unit'
    | 'group'
    | 'position'
    | 'site'
    | 'sound'
    | 'secret'
    | 'certificates'
  list?: boolean
  choices?: EquipmentChoice[]
  columns?: EquipmentField[]
  required?: boolean
  rare?: boolean
}

/** wire.EquipmentFinding */
export interface EquipmentFinding {
  name: Phrase
  value: Phrase
  good: boolean
  advice?: Phrase
}

/** wire.EquipmentForm */
export interface EquipmentForm {
  key: string
  title: Phrase
  hint?: Phrase
  one_node?: boolean
  single?: boolean
  fields: EquipmentField[]
}

/** wire.EquipmentState */
export interface EquipmentState {
  id?: ID
  revision?: number
  form: string
  name: string
  state?: string
  fault?: string
  why?: string
  test?: 'radio' | 'watch' | 'text' | 'link' | 'probe'
}

/** wire.EquipmentTest */
export interface EquipmentTest {
  name: string
  transmit?: boolean
  to?: string
}

/** state.Event. It has no data if its object is gone. */
export type Event = {
  [T in keyof EventObjects]: { seq: number; at: number; type: T; key: string; gone?: boolean; data?: EventObjects[T] }
}[keyof EventObjects]

/** The object of each type of event. */
export interface EventObjects {
  alert: Alert
  annotation: Annotation
  arrival: WarningArrival
  attendee: Attendee
  base_map: MapFile
  bulletin: SiteBulletin
  burst: Burst
  call: CallRecord
  carriage: Carriage
  conference: Conference
  contact: Contact
  content: Content
  entry: Entry
  exercise: Exercise
  extension: Extension
  fix: Fix
  group: Group
  handover: Handover
  incident: Incident
  incident_item: IncidentItem
  layer: Layer
  lost: Lost
  matter: StoredMatter
  member: Member
  message: Message
  minute: Minute
  mumble_device: MumbleDevice
  nameplate: Nameplate
  node: Node
  notice: Notice
  notice_outlet: NoticeOutlet
  notice_progress: NoticeProgress
  overlay: Overlay
  own_notice: OwnNotice
  past_names: PastNames
  patch: Patch
  peer: Peer
  person_status: PersonStatus
  phone: EnrolledPhone
  phone_invitation: StoredPhoneInvitation
  picture: PictureRequest
  place: SitePlace
  plan: Plan
  plan_run: PlanRun
  plan_step: RunStep
  position: Position
  receipt: Receipt
  report: Report
  report_chain: ReportChain
  report_rules: ReportRules
  request: GroupRequest
  roll_call: RollCall
  signoff: Signoff
  site: Site
  site_contacts: PeerKey
  tak_device: TAKDevice
  tree: TreeSummary
  unit: Unit
  user: User
  warning_template: WarningTemplate
}

/** state.Exercise */
export interface Exercise {
  id: ID
  name: string
  director: string
  gateways?: string[]
  began: number
  until?: number
  ended?: number
  ended_by?: string
}

/** wire.ExerciseChange */
export interface ExerciseChange {
  id: ID
  name: string
  at: number
  by: string
  ended?: boolean
}

/** wire.ExerciseGateway */
export interface ExerciseGateway {
  name: string
  kind: string
}

/** wire.ExerciseRequest */
export interface ExerciseRequest {
  name: string
  gateways?: string[]
  minutes?: number
  scenario?: string
}

/** state.Extension */
export interface Extension {
  unit: Num
  username: string
  class: string
  vad: boolean
  revision: number
}

/** wire.ExtensionPut */
export interface ExtensionPut {
  extension: Extension
  password?: string
}

/** wire.FailedRegistration */
export interface FailedRegistration {
  at: number
  from: string
  node: string
  why: string
}

/** wire.Fault */
export interface Fault {
  fault: string
  reason: string
  detail?: string
  said?: Phrase
}

/** wire.Feed */
export interface Feed {
  id: ID
  name: string
  online: boolean
}

/** wire.FeedTarget */
export interface FeedTarget {
  feed: ID
  uid: string
  name: string
  lat: number
  lon: number
  height_m?: number
  course?: number
  at: number
  stale: number
}

/** wire.FeedTargets */
export interface FeedTargets {
  feeds: Feed[]
  items: FeedTarget[]
  unreached?: string[]
}

/** wire.FieldReportRequest */
export interface FieldReportRequest {
  thread?: ID
  stage?: ReportStage
  form: ReportForm
  age_ms?: number
}

/** wire.FileWay */
export interface FileWay {
  hash: string
  kind: 'photo' | 'voice' | 'other'
  site: number
  name: string
  state: 'waiting' | 'arrived' | 'needs_fast' | 'no_program' | 'unreadable'
  way?: ThinWay
}

/** state.FindingKind */
export type FindingKind =
    | 'delivered'
    | 'read'
    | 'confirmed'
    | 'ended'
    | 'deputy'
    | 'stand_in'
    | 'covered'
    | 'overdue'
    | 'taken'
    | 'released'
    | 'obstacle'
    | 'agreed'
    | 'relieved'
    | 'sent_there'
    | 'twin'
    | 'no_twin'

/** wire.FirstPage */
export interface FirstPage {
  open: boolean
}

/** state.Fix */
export interface Fix {
  unit: Num
  lat: number
  lon: number
  accuracy_m?: number
  at: number
  exercise?: string
}

/** notify.Forecast */
export interface Forecast {
  unreachable: number
  unreached?: Recipient[]
  no_speech?: boolean
  calls?: CallForecast
}

/** state.FormerName */
export interface FormerName {
  number: Num
  name: string
}

/** wire.FreeNumber */
export interface FreeNumber {
  number: Num
}

/** wire.GatewayChannel */
export interface GatewayChannel {
  name: string
  unit: Num
  up: boolean
  groups: Num[]
  nets: string[]
  own_kind?: boolean
  heard?: string
  sends?: string
  group?: Num
  closed?: string
  last?: number
  bursts: number
  refused: number
  sent: number
  failed: number
}

/** wire.GatewayFact */
export interface GatewayFact {
  name: string
  value: string
}

/** wire.GatewayState */
export interface GatewayState {
  name: string
  node: string
  kind: string
  device?: string
  port?: string
  up: boolean
  idle?: boolean
  since?: number
  signal?: string
  bars: number
  fault?: string
  why?: string
  channels: GatewayChannel[]
  facts: GatewayFact[]
  bad?: Record<string, number>
  stations?: GatewayStation[]
  texts?: boolean
}

/** wire.GatewayStation */
export interface GatewayStation {
  site: number
  call: string
  heard?: number
  heard_us?: number
  silent?: boolean
  hears?: number[]
}

/** wire.GatewayTraits */
export interface GatewayTraits {
  any_node?: boolean
  unprobed?: boolean
  wired?: boolean
  intake?: boolean
  outlet?: boolean
  listen_fault?: string
}

/** wire.GatherRequest */
export interface GatherRequest {
  sites: number[]
  media?: boolean
}

/** wire.GivenOrder */
export interface GivenOrder {
  id: ID
  group: Num
  lines: number
  by: string
  node: string
  start: number
  end?: number
  cause?: RollEnd
  called: RollEntry[]
  order?: string
  message?: ID
  unheard?: boolean
  unwritten?: boolean
  groups?: Num[]
  exercise?: string
  site?: number
  came?: number
  until_called_off?: boolean
  called_off?: number
  called_off_by?: string
  totals?: Totals
  unrecorded?: boolean
}

/** state.Group */
export interface Group {
  number: Num
  name: string
  kind: GroupKind
  priority: number
  precedence: Precedence
  talk_limit?: number
  open: boolean
  ends?: number
  revision: number
  dispatchers_assign?: boolean
  alert?: ID
}

/** state.GroupKind */
export type GroupKind = 'talk' | 'broadcast' | 'temporary'

/** state.GroupRequest */
export interface GroupRequest {
  id: ID
  site: number
  group: Num
  wanted: Group
  seen: Group
  state: EditState
  by: string
  at: number
  hlc: number
  note?: string
  answered?: string
  answer_at?: number
}

/** state.GroupSharing */
export interface GroupSharing {
  group: Num
  sites: number[]
  below?: number[]
}

/** state.HandOutCheck */
export interface HandOutCheck {
  entries: number[]
}

/** state.Handover */
export interface Handover {
  id: ID
  position: Num
  from: string
  to: string
  at: number
  note?: string
  alerts?: ID[]
  patches?: ID[]
  unsigned?: ID[]
  incidents?: ID[]
}

/** wire.Held */
export interface Held {
  id: ID
  held: boolean
}

/** wire.HeldMessage */
export interface HeldMessage {
  message: Message
  refused?: string
}

/** fusion.ID */
export type ID = string

/** wire.Import */
export interface Import {
  id: ID
  name: string
  by: string
  at: number
  state: 'reading' | 'checked' | 'refused' | 'running' | 'waiting' | 'done' | 'stopped'
  sheet?: string
  ignored?: string[]
  rows: number
  done: number
  new: number
  changed: number
  errors: number
  warned: number
  left: number
  error?: string
  detail?: string
  sheets: number
  questions?: number
  worksheets?: string[]
  omitted?: ImportOmission[]
  missing_groups?: string[]
}

/** wire.ImportAnswers */
export interface ImportAnswers {
  answers: Record<string, string>
}

/** wire.ImportCandidate */
export interface ImportCandidate {
  number: Num
  name: string
  org?: string
  duty?: string
  mobiles?: string[]
}

/** wire.ImportGroupsRequest */
export interface ImportGroupsRequest {
  dispatchers_assign?: boolean
}

/** wire.ImportLine */
export interface ImportLine {
  sheet?: string
  line: number
  number?: Num
  name?: string
  action: string
  error?: string
  detail?: string
  warning?: string
  column?: string
  value?: string
  question?: ImportQuestion
  warnings?: ImportWarning[]
  left?: string[]
  user?: string
  password?: string
  username?: string
  secret?: string
  cells: Record<string, string>
}

/** wire.ImportOmission */
export interface ImportOmission {
  reason: string
  sheet?: string
  column?: string
  head?: string
  line: number
  example: string
  count: number
}

/** wire.ImportQuestion */
export interface ImportQuestion {
  id: string
  candidates: ImportCandidate[]
  answer?: string
}

/** wire.ImportReply */
export interface ImportReply {
  rows: ImportRow[]
  errors: number
  applied: boolean
  omitted?: ImportOmission[]
}

/** wire.ImportRow */
export interface ImportRow {
  sheet?: string
  line: number
  number?: Num
  name?: string
  action: string
  error?: string
  detail?: string
  warning?: string
  column?: string
  value?: string
  question?: ImportQuestion
  warnings?: ImportWarning[]
  left?: string[]
  user?: string
  password?: string
  username?: string
  secret?: string
}

/** wire.ImportWarning */
export interface ImportWarning {
  warning: string
  detail: string
  column?: string
  value?: string
}

/** wire.ImportedWarning */
export interface ImportedWarning {
  id?: ID
  identifier?: string
  title?: string
  result: string
  reason?: string
  detail?: string
  aside?: ArrivalState
  why?: ArrivalReason
}

/** wire.InboxItem */
export interface InboxItem {
  kind: string
  id: ID
  order?: ID
  text: string
  level: Precedence
  exercise?: string
  at?: number
  from?: Num
  sender?: string
  group?: Num
  recipient?: Num
  confirm: boolean
  confirmed?: boolean
  waits?: boolean
  had_order?: boolean
  later?: LaterText[]
  more_later?: boolean
  left_out?: number
  message?: Message
  notice?: OwnNotice
  alert?: Alert
}

/** state.Incident */
export interface Incident {
  id: ID
  title: string
  place?: string
  level?: number
  state: IncidentState
  result?: string
  by: string
  position?: Num
  opened: number
  began: number
  closed?: number
  closed_by?: string
  exercise?: string
}

/** state.IncidentChange */
export interface IncidentChange {
  id: ID
  title?: string
  place?: string
  level?: number
  state?: IncidentState
  result?: string
  position?: Num
}

/** wire.IncidentInfo */
export interface IncidentInfo {
  incident: Incident
  items: IncidentItem[]
  messages: Message[]
  receipts: Receipt[]
  alerts: Alert[]
  calls: CallRecord[]
  roll_calls: RollCall[]
  entries: Entry[]
  bursts: Burst[]
  conferences: Conference[]
  next?: string
}

/** state.IncidentItem */
export interface IncidentItem {
  incident: ID
  kind: ItemKind
  key: string
  at: number
  by: string
  position?: Num
}

/** wire.IncidentPatch */
export interface IncidentPatch {
  title?: string
  place?: string
  level?: number
  state?: IncidentState
  result?: string
}

/** wire.IncidentReports */
export interface IncidentReports {
  incident: Incident
  chain?: ReportChain
  reports: Report[]
}

/** wire.IncidentRequest */
export interface IncidentRequest {
  title: string
  place?: string
  level?: number
  kind?: ItemKind
  key?: string
}

/** state.IncidentState */
export type IncidentState = 'open' | 'closed'

/** wire.IncidentThing */
export interface IncidentThing {
  kind: ItemKind
  key: string
}

/** indication.Indication */
export interface Indication {
  talk: Talk
  kind: IndicationKind
  request?: ID
  burst?: ID
  talker?: Num
  name?: string
  site?: number
  emergency?: boolean
  precedence: Precedence
  cause?: string
  place?: number
  limit?: number
  hearing: number
}

/** indication.Kind */
export type IndicationKind =
    | 'granted'
    | 'taken'
    | 'denied'
    | 'idle'
    | 'revoked'
    | 'queued'
    | 'unqueued'
    | 'expiring'
    | 'ended'

/** state.Inject */
export interface Inject {
  n: number
  kind: InjectKind
  title: string
  from: Num
  to?: Num[]
  text: string
  urgent?: boolean
  lat?: number
  lon?: number
  after: number
  within?: number
  due?: number
  at?: number
  dropped?: boolean
  object?: ID
  reason?: string
}

/** state.InjectKind */
export type InjectKind = 'message' | 'alert'

/** state.IntakeChanges */
export interface IntakeChanges {
  enlarged?: boolean
  chosen?: boolean
  partial?: boolean
}

/** state.ItemKind */
export type ItemKind =
    | 'message'
    | 'alert'
    | 'call'
    | 'order'
    | 'entry'
    | 'burst'
    | 'conference'
    | 'unit'

/** wire.JoinCode */
export interface JoinCode {
  id: ID
  state: 'open' | 'used' | 'expired' | 'revoked'
  site?: number
  name?: string
  by: string
  at: number
  expires: number
}

/** wire.JoinCodeRequest */
export interface JoinCodeRequest {
  township?: TownshipRequest
}

/** wire.JoinReply */
export interface JoinReply {
  site: number
  name: string
  node: string
  encrypted: boolean
  user?: string
  password?: string
  backup_key?: string
  people?: number
  reply?: string
}

/** wire.JoinRequest */
export interface JoinRequest {
  code: string
  password: string
  address?: string
}

/** wire.KeepRecording */
export interface KeepRecording {
  from: number
  to: number
  keep: boolean
}

/** basemap.Area */
export interface KeptArea {
  map: string
  name?: string
  bounds: number[]
  max_zoom: number
}

/** state.KeyContact */
export interface KeyContact {
  unit?: Num
  name: string
  duty?: string
  mobile: string
}

/** state.KeyContacts */
export interface KeyContacts {
  duty_room?: string
  people?: KeyContact[]
  callers?: KeyContact[]
  more_people?: number
  more_callers?: number
}

/** report.Kind */
export interface Kind {
  code: string
  name: string
  counts: string[]
  details: string[]
  supplies?: boolean
}

/** wire.Kinds */
export interface Kinds {
  bearers: Record<string, Phrase>
  gateways: Record<string, Phrase>
  handsets: Record<string, Phrase>
  traits?: Record<string, GatewayTraits>
}

/** notify.KnownDivision */
export interface KnownDivision {
  code: string
  name?: string
  own?: boolean
  people: number
  centre?: WarningPoint
}

/** plan.LateAnswer */
export interface LateAnswer {
  name: string
  answered?: number
}

/** wire.LaterText */
export interface LaterText {
  id: ID
  order?: ID
  at: number
  text: string
  groups?: string
}

/** state.Layer */
export interface Layer {
  id: ID
  name: string
  hash: string
  size: number
  by: string
  at: number
}

/** wire.LayerFile */
export interface LayerFile {
  hash: string
  size: number
  points: number
  lines: number
  areas: number
  named: number
  skipped?: number
  skipped_names?: string[]
  some?: string[]
  folders?: string[]
  south: number
  west: number
  north: number
  east: number
  near?: City
  projection: string
  datum?: string
  metres?: boolean
  within?: number
  unnamed?: number
  corrected?: number
  deleted?: number
  pictures?: number
  links?: number
  unread?: string
}

/** wire.LayerRequest */
export interface LayerRequest {
  name: string
  hash: string
}

/** evidence.LedgerColumn */
export interface LedgerColumn {
  key: string
  heading: string
  width: number
}

/** evidence.LedgerTable */
export interface LedgerTable {
  key: string
  name: string
  columns: LedgerColumn[]
  rows: string[][]
}

/** state.LevelChange */
export interface LevelChange {
  level: number
  at: number
  by: string
  note?: string
  signoff?: Signature
}

/** wire.LinkError */
export interface LinkError {
  node: string
  bearer: string
  at: number
  error: string
}

/** wire.LoggedLevel */
export interface LoggedLevel {
  run: ID
  name: string
  exercise?: string
  before?: number
  change: LevelChange
}

/** wire.LoggedNotice */
export interface LoggedNotice {
  id: ID
  kind: NoticeKind
  at: number
  by: string
  title: string
  exercise?: string
  tally: Tally
  issued?: number
}

/** wire.LoggedOverdue */
export interface LoggedOverdue {
  notice: ID
  title: string
  exercise?: string
  people: OverduePerson[]
  more?: number
}

/** wire.LoginAlert */
export interface LoginAlert {
  user: string
  password: string
}

/** wire.LoginReply */
export interface LoginReply {
  token?: string
  expires?: number
  needs_totp?: boolean
  me?: Me
  nodes?: NodeInfo[]
}

/** wire.LoginRequest */
export interface LoginRequest {
  user: string
  password: string
  totp?: string
}

/** wire.LoginRules */
export interface LoginRules {
  idle_s?: number
  password_length?: number
  password_kinds?: number
  separate_admins?: boolean
}

/** state.Lookup */
export interface Lookup {
  id: ID
  people?: LookupMatch[]
  more?: boolean
  sites: number
  unanswered?: UnansweredSite[]
}

/** state.LookupMatch */
export interface LookupMatch {
  site: number
  unit?: Num
  name: string
  kind: UnitKind
  org?: string
  duty?: string
  mobiles?: string[]
  path?: string[]
}

/** state.LookupText */
export interface LookupText {
  text: string
}

/** state.Lost */
export interface Lost {
  site: number
  at: number
  by: string
  tried: string[]
  lacking?: string[]
  note?: string
  heard?: number
  ended_by?: string
}

/** wire.LostRequest */
export interface LostRequest {
  tried: string[]
  lacking?: string[]
  note?: string
}

/** state.MapContent */
export interface MapContent {
  hash: string
  size: number
  format: 'vector' | 'raster'
  min_zoom: number
  max_zoom: number
  bounds: number[]
  tile_size: number
  layers?: string[]
  flipped?: boolean
  swapped?: boolean
}

/** basemap.Copy */
export interface MapCopy {
  id: ID
  state: 'here' | 'copying' | 'missing'
  done?: number
  reason?: string
}

/** state.MapFile */
export interface MapFile {
  id: ID
  label: MapLabel
  content: MapContent
  server?: string
  missing?: number
  by: string
  at: number
}

/** basemap.Job */
export interface MapJob {
  id: ID
  label: MapLabel
  area?: KeptArea
  state: MapJobState
  total: number
  done: number
  failed?: number
  reason?: string
  detail?: string
  bounds?: number[]
}

/** basemap.JobState */
export type MapJobState = 'uploading' | 'fetching' | 'checking' | 'stopped' | 'refused' | 'finished'

/** state.MapLabel */
export interface MapLabel {
  name: string
  role: 'street' | 'imagery' | 'overlay'
  datum: 'wgs84' | 'cgcs2000' | 'gcj02'
  attribution?: string
}

/** basemap.NodeStatus */
export interface MapNode {
  node: string
  silent?: boolean
  copies?: MapCopy[]
  jobs?: MapJob[]
  servers?: TileServerStatus[]
}

/** basemap.Status */
export interface MapStatus {
  files: MapFile[]
  nodes: MapNode[]
}

/** basemap.Upload */
export interface MapUpload {
  label: MapLabel
  size: number
  fingerprint?: string
}

/** state.Mark */
export interface Mark {
  on: boolean
  at?: number
}

/** wire.MarkRequest */
export interface MarkRequest {
  at: number
  text: string
}

/** wire.MatterEnding */
export interface MatterEnding {
  news?: number
  result?: string
}

/** matter.Handling */
export interface MatterHandling {
  by: string
  ended?: boolean
  result?: string
}

/** matter.Object */
export type MatterObject = 'alert' | 'message' | 'report' | 'call' | 'unit' | 'burst'

/** matter.Part */
export interface MatterPart {
  kind: QueueKind
  object: MatterObject
  id: ID
  unit?: Num
  since: number
  n: number
  unread?: boolean
  taken_by?: string
  over?: boolean
  carrier?: boolean
  far?: boolean
}

/** wire.MatterPassing */
export interface MatterPassing {
  to?: string
}

/** matter.Result */
export interface MatterResult {
  by: string
  at: number
  text?: string
}

/** matter.State */
export type MatterState = 'waiting' | 'taken' | 'ended'

/** wire.MatterTaking */
export interface MatterTaking {
  news?: number
}

/** wire.Me */
export interface Me {
  user: User
  unit: Unit
  rights: (
    | 'talk_anywhere'
    | 'break_in'
    | 'force_clear'
    | 'monitor'
    | 'patch'
    | 'admit_call'
    | 'dial_out'
    | 'warn'
    | 'replay_all'
    | 'export'
    | 'admin_objects'
    | 'admin_users'
    | 'read_audit'
    | 'see_status'
    | 'exercise'
    | 'plans'
    | 'steer'
    | 'stun')[]
  position?: Position
  restraint?:
    | 'admin_address'
    | 'session_idle'
    | 'session_overtime'
    | 'user_locked'
    | 'password_expired'
    | 'second_factor_needed'
  rules?: LoginRules
}

/** state.Medium */
export type Medium = 'page' | 'app' | 'text' | 'call' | 'radio' | 'operator' | 'site' | 'outlet'

/** state.Member */
export interface Member {
  group: Num
  unit: Num
  talk: boolean
  priority: number
}

/** state.Message */
export interface Message {
  id: ID
  from: Num
  by?: string
  from_position?: Num
  to: Num[]
  text: string
  attachments?: Attachment[]
  precedence: Precedence
  lifetime?: number
  sign?: boolean
  exercise?: string
  hlc: number
  at: number
  seq: number
  expired?: boolean
  keep?: boolean
  outside?: Outside
  plea?: Plea
  unclear?: Unclear
  verdict?: TextVerdict
  written?: number
  came?: number
  duty_room?: boolean
  passed_on?: boolean
  real?: boolean
  vouch?: Vouch
  order?: ID
  calls_off?: ID
  writer?: ID
}

/** wire.MessagePage */
export interface MessagePage {
  items: Message[]
  next?: string
  receipts?: Receipt[]
  carriages?: Carriage[]
}

/** wire.MessageRequest */
export interface MessageRequest {
  to: Num[]
  text: string
  attachments?: Attachment[]
  precedence: Precedence
  lifetime?: number
  sign?: boolean
  age_ms?: number
  real?: boolean
}

/** state.Minute */
export interface Minute {
  id: ID
  conference: ID
  group: Num
  at: number
  by: string
  kind: string
  on?: boolean
  who?: string
  text?: string
}

/** state.MumbleDevice */
export interface MumbleDevice {
  id: ID
  name: string
  user: string
  phone?: ID
  by: string
  at: number
  channel?: Num
}

/** wire.MumbleDeviceInfo */
export interface MumbleDeviceInfo {
  id: ID
  name: string
  user: string
  phone?: ID
  by: string
  at: number
  channel?: Num
  online: boolean
  this_phone?: boolean
}

/** wire.MumbleDevices */
export interface MumbleDevices {
  enabled: boolean
  items: MumbleDeviceInfo[]
}

/** wire.MumbleLink */
export interface MumbleLink {
  id: ID
  link: string
  address: string
  user: string
  secret: string
  tls_only?: boolean
  fingerprint: string
}

/** wire.MumbleRequest */
export interface MumbleRequest {
  name?: string
  unit?: Num
}

/** wire.Matter */
export interface NamedMatter {
  id: ID
  state: MatterState
  kind: QueueKind
  unit?: Num
  incident?: ID
  exercise?: string
  opened: number
  taken_by?: string
  taken_at?: number
  position?: Num
  safe?: number
  ended?: number
  results?: MatterResult[]
  ended_by?: string
  below?: MatterHandling[]
  far_names?: Record<string, string>
  news: number
  parts: MatterPart[]
  names: Record<string, string>
}

/** state.Nameplate */
export interface Nameplate {
  name: string
  emblem?: string
}

/** wire.Network */
export interface Network {
  sites: NetworkSite[]
  contested?: number[]
  revoked?: RevokedSite[]
  orphans?: NetworkName[]
}

/** wire.NetworkName */
export interface NetworkName {
  site: number
  name: string
  member?: boolean
}

/** wire.NetworkSite */
export interface NetworkSite {
  site: number
  name: string
  code?: string
  parent?: number
  depth: number
  below?: boolean
  older?: boolean
  state:
    | 'here'
    | 'reachable'
    | 'forwarded'
    | 'one_way'
    | 'cut_off'
    | 'stalled'
    | 'unknown'
  since?: number
  behind?: number
  thin?: boolean
  silence?: string
  bearers?: string[]
  via?: number
  broken?: string[]
  waiting?: number
  urgent?: number
  release?: string
  problems?: string[]
  desk_empty?: boolean
  lacks?: Provision[]
  untold?: Provision[]
  has_lines?: boolean
  unsent?: number
  reported?: number
  stale?: boolean
}

/** wire.NewJoinCode */
export interface NewJoinCode {
  code: JoinCode
  text: string
  file?: string
  people: number
}

/** state.Node */
export interface Node {
  node: string
  address: string
  role: NodeRole
  wish?: NodeWish
  key?: string
  since: number
  console?: string
  media?: string[]
  revision: number
}

/** wire.NodeEquipment */
export interface NodeEquipment {
  node: string
  devices: EquipmentState[]
  waiting?: string[]
  error?: string
  ports: string[]
  sounds: string[]
}

/** wire.NodeInfo */
export interface NodeInfo {
  node?: string
  url: string
  media?: string[]
  down?: boolean
}

/** state.NodeRole */
export type NodeRole = 'joining' | 'learner' | 'voter' | 'removed'

/** wire.NodeState */
export interface NodeState {
  node: string
  url?: string
  media?: string[]
  address?: string
  role?: 'joining' | 'learner' | 'voter' | 'removed'
  wish?: 'drain' | 'remove'
  why?: string
  state:
    | 'serving'
    | 'behind'
    | 'island'
    | 'faulty'
    | 'unreachable'
    | 'joining'
    | 'draining'
    | 'removed'
  here?: boolean
  leader?: boolean
  reachable: boolean
  via?: string
  since?: number
  heard?: number
  lag?: number
  held?: number
  fault?: string
  status?: Status
}

/** state.NodeWish */
export type NodeWish = '' | 'drain' | 'remove'

/** state.Notice */
export interface Notice {
  id: ID
  kind: NoticeKind
  title: string
  text?: string
  colour: WarningColour
  warning?: StoredWarning
  audience: Audience
  exercise?: string
  recording?: Attachment
  original?: Attachment
  signed?: boolean
  notes?: string[]
  intake?: IntakeChanges
  calls_off?: ID
  by: string
  at: number
  source?: string
  above?: number[]
  below?: number[]
  watched?: number
  escalated?: boolean
  signoff?: Signature
  replaces?: ID[]
  replaced_by?: ID
  orphan?: boolean
  about?: ID
  rules?: CallRule[]
  listed?: number
  elsewhere?: boolean
  ended?: number
  cause?: NoticeEnd
}

/** state.NoticeEnd */
export type NoticeEnd = 'replaced' | 'cancelled' | 'expired' | 'stopped' | 'done' | 'test'

/** wire.NoticeGaps */
export interface NoticeGaps {
  notice: ID
  silent?: SilentSite[]
  stalled?: StalledSite[]
  outlets?: NoticeOutlet[]
  above?: number
}

/** wire.NoticeInfo */
export interface NoticeInfo {
  id: ID
  kind: NoticeKind
  title: string
  text?: string
  colour: WarningColour
  warning?: StoredWarning
  audience: Audience
  exercise?: string
  recording?: Attachment
  original?: Attachment
  signed?: boolean
  notes?: string[]
  intake?: IntakeChanges
  calls_off?: ID
  by: string
  at: number
  source?: string
  above?: number[]
  below?: number[]
  watched?: number
  escalated?: boolean
  signoff?: Signature
  replaces?: ID[]
  replaced_by?: ID
  orphan?: boolean
  about?: ID
  rules?: CallRule[]
  listed?: number
  elsewhere?: boolean
  ended?: number
  cause?: NoticeEnd
  tally: Tally
  sites?: SiteTally[]
  outlets?: NoticeOutlet[]
  silent?: SilentSite[]
  unlisted?: SiteTally[]
  stalled?: StalledSite[]
  foreign?: Unit[]
  overlap?: OverlapCounts
  waiting_above?: WaitingAbove[]
  newer?: ID[]
  order?: ID
}

/** state.NoticeKind */
export type NoticeKind = 'alert' | 'update' | 'extension' | 'cancel' | 'expiry' | 'call_list'

/** wire.NoticeNote */
export interface NoticeNote {
  note?: string
}

/** state.NoticeOutlet */
export interface NoticeOutlet {
  notice: ID
  id: ID
  means: Medium
  via?: string
  node: string
  began: number
  ended?: number
  outcome?: AttemptEnd
  detail?: string
  reason?: string
  stand_in?: boolean
  old_numbers?: boolean
  tries: number
  references?: string[]
}

/** state.NoticeProgress */
export interface NoticeProgress {
  notice: ID
  tally: Tally
  recipients?: Recipient[]
}

/** wire.NoticeReceipt */
export interface NoticeReceipt {
  state: FindingKind
}

/** fusion.Number */
export type Num = number

/** state.Obstacle */
export type Obstacle =
    | 'no_address'
    | 'offline'
    | 'gone'
    | 'no_gateway'
    | 'not_called'
    | 'lines_busy'
    | 'calls_paused'
    | 'text_failed'
    | 'gateway_down'
    | 'call_failed'
    | 'no_answer'
    | 'no_speech'
    | 'cut_short'
    | 'gateways_shut'
    | 'warned_again'
    | 'terminal_silent'

/** wire.OrderSequel */
export interface OrderSequel {
  id: ID
  order?: ID
  at: number
  from?: Num
  to: Num[]
  text: string
}

/** wire.OrderSequels */
export interface OrderSequels {
  items: OrderSequel[]
  more?: boolean
}

/** state.Outside */
export interface Outside {
  number: string
  name?: string
  texts?: number
  read_by?: string
}

/** wire.OverduePerson */
export interface OverduePerson {
  name: string
  duty?: string
  at: number
  confirmed?: number
  covered?: number
}

/** state.OverlapCounts */
export interface OverlapCounts {
  above?: number
  below?: SiteCount[]
}

/** state.Overlay */
export interface Overlay {
  group: Num
  request: ID
  wanted: Group
  home: Group
  state: EditState
  overtaken?: boolean
  by: string
  at: number
  note?: string
  answered?: string
  answer_at?: number
}

/** wire.OwnNotice */
export interface OwnNotice {
  id: ID
  kind: NoticeKind
  hazard?: string
  colour: WarningColour
  title: string
  description?: string
  instruction?: string
  issuer?: string
  exercise?: string
  at: number
  ends?: number
  replaces?: ID[]
  cause?: NoticeEnd
  must_confirm?: boolean
  delivered?: number
  read?: number
  confirmed?: number
  order?: ID
  order_message?: ID
  calls_off?: ID
  order_stands?: boolean
  answers?: Answers
  division?: string
  place?: string
}

/** state.Partner */
export interface Partner {
  id: ID
  name: string
  kind: PartnerKind
  unit: Num
  by: string
  at: number
  accepted_by?: string
  refused?: PartnerRefusal
}

/** api.PartnerInfo */
export interface PartnerInfo {
  id: ID
  name: string
  kind: PartnerKind
  unit: Num
  by: string
  at: number
  accepted_by?: string
  refused?: PartnerRefusal
  invited?: boolean
  link?: PartnerLink
  away?: boolean
  devices?: Num[]
  added?: Num[]
}

/** state.PartnerKind */
export type PartnerKind = 'account' | 'site'

/** partnerlink.PartnerLink */
export interface PartnerLink {
  up: boolean
  since?: number
  fault?: string
  joined?: Num[]
  offers?: string[]
  alerts?: number
}

/** partnerlink.PartnerPlaces */
export interface PartnerPlaces {
  partner: ID
  name: string
  locations: DisclosedLocation[]
  alerts: DisclosedAlert[]
  annotations: DisclosedAnnotation[]
  orders: DisclosedMessage[]
  warnings: DisclosedWarning[]
  flashes?: DisclosedMessage[]
  groups?: DisclosedGroup[]
  replaced?: ID[]
}

/** state.PartnerRefusal */
export interface PartnerRefusal {
  partner: ID
  reason: string
  count: number
  at: number
}

/** wire.PartnerReply */
export interface PartnerReply {
  partner: Partner
  secret?: string
  invitation?: string
  addresses?: string[]
}

/** wire.PartnerRequest */
export interface PartnerRequest {
  name: string
  kind: PartnerKind
  invitation?: string
  addresses?: string[]
}

/** state.PastName */
export interface PastName {
  name: string
  until: number
}

/** state.PastNames */
export interface PastNames {
  unit: Num
  names: PastName[]
}

/** state.Patch */
export interface Patch {
  id: ID
  name: string
  groups: Num[]
  by: string
  at: number
}

/** state.Peer */
export interface Peer {
  site: number
  name: string
  ca: string
  key: string
  box?: string
  code?: string
  parent?: number
  addresses?: string[]
  via?: number[]
  store?: number
  since: number
  incarnation: number
  cut?: number
  revision: number
  described: Described
}

/** state.PeerKey */
export interface PeerKey {
  site: number
}

/** state.PeopleMerge */
export interface PeopleMerge {
  from: Num
  into: Num
}

/** wire.Person */
export interface Person {
  user: string
  unit: Num
}

/** wire.PersonData */
export interface PersonData {
  unit: Unit
  contact: Contact
  users?: User[]
  consents?: Consent[]
  phones?: EnrolledPhone[]
  groups?: Member[]
  location?: Fix
  track?: TrackPoint[]
  messages?: Message[]
  recordings?: Burst[]
  calls?: CallRecord[]
  alerts?: Alert[]
  reports?: Report[]
  incomplete?: boolean
}

/** notify.PersonReach */
export interface PersonReach {
  unit: Num
  name: string
  org?: string
  duty?: string
  means?: Medium[]
  obstacle?: string
  proved?: boolean
  tests?: ReachTest[]
}

/** state.PersonStatus */
export interface PersonStatus {
  unit: Num
  activity: Activity
  at: number
  exercise?: string
  handled_by?: string
}

/** wire.PersonStatusRequest */
export interface PersonStatusRequest {
  activity: Activity
  age_ms?: number
}

/** wire.PersonalCode */
export interface PersonalCode {
  unit: Num
  name: string
  org?: string
  code?: string
  refusal?: string
}

/** wire.PhoneAlert */
export interface PhoneAlert {
  id: ID
  secret: string
  name?: string
  key?: boolean
  text?: string
  lat?: number
  lon?: number
  age_ms?: number
}

/** wire.PhoneAlertReply */
export interface PhoneAlertReply {
  raised: boolean
}

/** wire.PhoneInvitation */
export interface PhoneInvitation {
  id: ID
  user?: string
  groups?: Num[]
  team?: string
  uses: number
  used: number
  ends: number
  lasts?: number
  by: string
  at: number
  revoked?: number
  revoked_by?: string
  approve?: boolean
  people?: Num[]
  enrolled?: Num[]
  code?: string
  links?: string[]
  local?: boolean
  trust?: SiteTrust
  pages?: string[]
}

/** wire.PhoneInvitationRequest */
export interface PhoneInvitationRequest {
  user?: string
  groups?: Num[]
  team?: string
  uses?: number
  minutes?: number
  days?: number
  approve?: boolean
  people?: Num[]
}

/** wire.PhoneLogin */
export interface PhoneLogin {
  id: ID
  secret: string
}

/** wire.PhonePreview */
export interface PhonePreview {
  site: string
  team?: string
  approve?: boolean
  person?: string
  org?: string
  can_text?: boolean
  message_days: number
  recording_days: number
}

/** wire.PhoneReply */
export interface PhoneReply {
  id: ID
  secret: string
  user: string
  unit: Num
  name: string
  ends?: number
  group?: Num
}

/** wire.PhoneRequest */
export interface PhoneRequest {
  code: string
  name: string
  mobile?: string
  proof?: string
  claim?: boolean
  replaces?: PhoneLogin
}

/** wire.PhoneTelephone */
export interface PhoneTelephone {
  extension: boolean
  outside: boolean
  number: string
  may_enter: boolean
}

/** wire.PhoneTelephoneRequest */
export interface PhoneTelephoneRequest {
  number: string
}

/** problem.Phrase */
export interface Phrase {
  zh: string
  en: string
}

/** partner.Picture */
export interface Picture {
  site: string
  groups: DisclosedGroup[]
  incidents: DisclosedIncident[]
  locations: DisclosedLocation[]
  alerts: DisclosedAlert[]
  annotations: DisclosedAnnotation[]
  warnings: DisclosedWarning[]
  messages: DisclosedMessage[]
  direct?: DisclosedMessage[]
  until: number
  incomplete: boolean
}

/** wire.PictureAsk */
export interface PictureAsk {
  group: Num
  seconds?: number
  from?: number
  text?: string
  precedence: Precedence
  site?: number
}

/** state.PictureRequest */
export interface PictureRequest {
  id: ID
  source: ID
  site: number
  group: Num
  unit: Num
  text: string
  from: number
  seconds?: number
  precedence: Precedence
  by: string
  at: number
  state: PictureState
  reason?: string
}

/** state.PictureState */
export type PictureState = 'asked' | 'sent' | 'refused'

/** fleet.Place */
export interface Place {
  lat: number
  lon: number
  at: number
}

/** state.PlaceAnswers */
export interface PlaceAnswers {
  division: string
  at_post: number
  away: number
  moved: number
  reporters: number
  help: number
}

/** state.PlaceTally */
export interface PlaceTally {
  division: string
  listed: number
  sent: number
  delivered: number
  read: number
  confirmed: number
  must_confirm: number
  to_call: number
  calling: number
  overdue: number
  unreachable?: number
  bounced?: number
  withheld?: number
}

/** wire.Placing */
export interface Placing {
  to?: Num
  digits?: string
  trunk?: string
  group?: Num
  floor?: boolean
  notice?: ID
  real?: boolean
  video?: boolean
}

/** state.Plan */
export interface Plan {
  id: ID
  version: number
  by: string
  at: number
  content: PlanContent
}

/** state.PlanContent */
export interface PlanContent {
  name: string
  note?: string
  levels?: PlanLevel[]
  roles?: PlanRole[]
  steps: Step[]
}

/** wire.PlanGap */
export interface PlanGap {
  step: number
  missing: string[]
}

/** state.PlanLevel */
export interface PlanLevel {
  level: number
  trigger?: string
  signer?: string
}

/** wire.PlanRequest */
export interface PlanRequest {
  version?: number
  content: PlanContent
}

/** state.PlanRole */
export interface PlanRole {
  name: string
  to: string[]
}

/** state.PlanRun */
export interface PlanRun {
  id: ID
  plan: ID
  version: number
  name: string
  level: number
  changes: LevelChange[]
  started: number
  ended?: number
  steps: number
  exercise?: string
}

/** wire.PlanVersion */
export interface PlanVersion {
  version: number
  name: string
  by: string
  at: number
  steps: number
}

/** state.Plea */
export interface Plea {
  read_by?: string
}

/** state.Position */
export interface Position {
  number: Num
  name: string
  duty_phone?: Num
  overflow?: Num
  occupant?: string
  since?: number
  revision: number
  phones?: Num[]
  incident?: ID
}

/** state.PositionGroups */
export interface PositionGroups {
  position: Num
  groups: Num[]
}

/** wire.Power */
export interface Power {
  ups: string
  known: boolean
  on_battery?: boolean
  testing?: boolean
  low?: boolean
  replace?: boolean
  charge?: number
  runtime_s?: number
  since?: number
  text?: string
  fault?: string
}

/** fusion.Precedence */
export type Precedence = 'flash-override' | 'flash' | 'immediate' | 'priority' | 'routine'

/** wire.Presence */
export interface Presence {
  unit: Num
  online: boolean
  via?: string
  ways?: string[]
  node?: string
  since: number
  heard?: number
}

/** partner.Preview */
export interface Preview {
  site: string
  groups: DisclosedGroup[]
  incidents: DisclosedIncident[]
  locations: DisclosedLocation[]
  alerts: DisclosedAlert[]
  annotations: DisclosedAnnotation[]
  warnings: DisclosedWarning[]
  messages: DisclosedMessage[]
  direct?: DisclosedMessage[]
  until: number
  incomplete: boolean
  devices?: DevicePreview[]
}

/** problem.Problem */
export interface Problem {
  kind: string
  subject?: string
  node?: string
  urgent?: boolean
  since: number
  what: Phrase
  why: Phrase
  do: Phrase
}

/** state.ProblemLine */
export interface ProblemLine {
  zh: string
  en: string
  since: number
  urgent?: boolean
}

/** wire.ProblemSummary */
export interface ProblemSummary {
  count: number
  urgent: number
  kinds: string[]
}

/** state.ProgramKey */
export interface ProgramKey {
  id: ID
  name: string
  user: string
  rights?: string[]
  encoder?: boolean
  expires?: number
  address?: string
  by: string
  at: number
  rights_only?: boolean
}

/** wire.ProgramKeyReply */
export interface ProgramKeyReply {
  key: ProgramKey
  secret: string
}

/** wire.ProgramKeyRequest */
export interface ProgramKeyRequest {
  name: string
  user: string
  rights?: string[]
  encoder?: boolean
  address?: string
  expires?: number
  rights_only?: boolean
}

/** files.Promise */
export interface Promise {
  name: string
  type: string
  size: number
  hash: string
}

/** state.Proof */
export interface Proof {
  at: number
  means: Medium
  via?: string
  note?: string
}

/** plan.Proposal */
export interface Proposal {
  plan: ID
  name: string
  level: number
  trigger: string
}

/** wire.Provision */
export type Provision = 'release' | 'backup' | 'spare_link' | 'sos_taker'

/** wire.PushKey */
export interface PushKey {
  key: string
}

/** wire.PushKeys */
export interface PushKeys {
  p256dh: string
  auth: string
}

/** wire.PushSubscription */
export interface PushSubscription {
  endpoint: string
  expirationTime?: number
  keys: PushKeys
}

/** wire.Queue */
export interface Queue {
  items: QueueItem[]
  next?: string
  total: number
  counts: Record<string, number>
}

/** queue.QueueItem */
export interface QueueItem {
  id: ID
  lead: QueuePart
  alert?: ID
  stage: number
  counts: Record<string, number>
  parts: QueuePart[]
  state?: MatterState
  news?: number
  taken_at?: number
  safe?: number
  results?: MatterResult[]
  ended_by?: string
  below?: MatterHandling[]
  far_names?: Record<string, string>
  figures?: Record<string, number>
}

/** matter.Kind */
export type QueueKind =
    | 'sos'
    | 'plea'
    | 'casualties'
    | 'zone'
    | 'support'
    | 'call_off'
    | 'text'
    | 'missed_call'
    | 'report'
    | 'said'
    | 'order'
    | 'held_warning'
    | 'signoff'
    | 'overdue'
    | 'unconfirmed'
    | 'dark_site'
    | 'deadline'
    | 'standing'

/** queue.QueuePart */
export interface QueuePart {
  kind: QueueKind
  object:
    | 'alert'
    | 'message'
    | 'report'
    | 'call'
    | 'unit'
    | 'burst'
    | 'order'
    | 'notice'
    | 'incident'
    | 'site'
    | 'arrival'
    | 'signoff'
    | 'step'
    | 'sent_report'
  key: string
  since: number
  unit?: Num
  who?: string
  outside?: boolean
  number?: string
  group?: Num
  incident?: ID
  words?: string
  lat?: number
  lon?: number
  count?: number
  total?: number
  colour?: WarningColour
  step?: 'phone' | 'written' | 'unsigned' | 'receipt'
  due?: number
  exercise?: string
  stage: number
  taken_by?: string
  carrier?: boolean
  to_call?: number
  unreachable?: number
  outlets?: number
  matter?: ID
  news?: number
  unread?: boolean
  over?: boolean
}

/** fleet.Radio */
export interface Radio {
  system: string
  number: string
  entry: string
  unit?: Num
  registered?: boolean
  stunned?: boolean
  stun_owed?: boolean
  heard?: number
  place?: Place
  can?: Verb[]
}

/** state.ReachTest */
export interface ReachTest {
  id: ID
  unit: Num
  means: Medium
  node: string
  by: string
  at: number
  began?: number
  outcome?: AttemptEnd
  arrived?: boolean
  via?: string
  reason?: string
  detail?: string
}

/** wire.ReachTestRequest */
export interface ReachTestRequest {
  units: Num[]
  means: Medium
}

/** notify.Reachability */
export interface Reachability {
  total: number
  unreachable: number
  proved: number
  testing: number
  people?: PersonReach[]
}

/** state.Receipt */
export interface Receipt {
  message: ID
  recipient: Num
  state: ReceiptState
  steps: ReceiptStep[]
}

/** state.ReceiptState */
export type ReceiptState = 'accepted' | 'delivered' | 'read' | 'signed'

/** state.ReceiptStep */
export interface ReceiptStep {
  state: ReceiptState
  at: number
  by?: string
}

/** state.Recipient */
export interface Recipient {
  site: number
  unit: Num
  name: string
  duty?: string
  division?: string
  why: Why
  part?: number
  rule?: number
  must_confirm?: boolean
  listed: number
  sent?: Proof
  delivered?: Proof
  read?: Proof
  confirmed?: Proof
  answers?: Answers
  unread_text?: boolean
  deputy?: Num
  covered?: number
  overdue?: number
  calling?: boolean
  taken?: Taking
  texts?: number
  calls?: number
  attempts?: Attempt[]
  unreachable?: Obstacle
  unplaced?: number
  stand_in?: StandIn
}

/** wire.RecordState */
export interface RecordState {
  now: boolean
  asked: boolean
}

/** wire.RefusedLogin */
export interface RefusedLogin {
  user: string
  refusals: number
  at: number
  locked?: boolean
  admin?: boolean
}

/** wire.RegisteredAt */
export interface RegisteredAt {
  from: string
  transport: string
  node: string
  expires: number
}

/** wire.Registration */
export interface Registration {
  user?: string
  unit?: Num
  at: RegisteredAt[]
  failed?: FailedRegistration
}

/** notify.ReleaseDraft */
export interface ReleaseDraft {
  divisions?: string[]
}

/** wire.Reload */
export interface Reload {
  node: string
  at?: number
  error?: string
  waiting?: string[]
  changes?: ReloadChange[]
  applied?: string[]
  restart?: string[]
}

/** wire.ReloadChange */
export interface ReloadChange {
  name: string
  change: string
  state?: string
  fault?: string
  why?: string
}

/** wire.RenewReply */
export interface RenewReply {
  expires?: number
  needs_totp?: boolean
}

/** wire.RenewRequest */
export interface RenewRequest {
  password: string
  totp?: string
}

/** state.Report */
export interface Report {
  id: ID
  incident: ID
  thread?: ID
  stage: ReportStage
  number?: number
  state: ReportState
  form: ReportForm
  brief?: boolean
  brief_receipt?: ReportReceipt
  incoming?: boolean
  site?: number
  unit?: Num
  message?: ID
  office: string
  editor?: string
  by: string
  at: number
  signer?: string
  signed_by?: string
  signed?: number
  issue?: number
  due?: number
  late?: boolean
  to?: number
  to_name?: string
  arrived?: number
  receipt?: ReportReceipt
  exercise?: string
  revision: number
}

/** state.ReportCall */
export interface ReportCall {
  at: number
  by: string
  whom: string
  late?: boolean
}

/** state.ReportChain */
export interface ReportChain {
  incident: ID
  title: string
  place?: string
  level?: number
  began: number
  closed?: boolean
  kind?: string
  lat?: number
  lon?: number
  thread?: ID
  sent: number
  final?: boolean
  draft?: ID
  waiting: number
  learned?: number
  phoned?: ReportCall
  waived?: string
  times?: ReportTimes
  regular?: number
  raised?: number
  shift?: number
  phone_due?: number
  due?: number
  receipt_due?: number
  merged_into?: ID
  exercise?: string
}

/** wire.ReportDraft */
export interface ReportDraft {
  incident?: ID
  revision?: number
  final?: boolean
  form: ReportForm
}

/** state.ReportForm */
export interface ReportForm {
  kind: string
  title: string
  level?: number
  place?: string
  division?: string
  lat?: number
  lon?: number
  occurred?: number
  learned?: number
  source?: string
  counts?: Record<string, number>
  supplies?: Record<string, string>
  details?: Record<string, string>
  text?: string
  measures?: string
  trend?: string
  requests?: string
  contact?: string
  photos?: Attachment[]
}

/** state.ReportLimit */
export interface ReportLimit {
  phone: number
  written: number
}

/** wire.ReportMerge */
export interface ReportMerge {
  into: ID
}

/** wire.ReportNote */
export interface ReportNote {
  text: string
}

/** wire.ReportPhotoList */
export interface ReportPhotoList {
  photos: Attachment[]
}

/** state.ReportReceipt */
export interface ReportReceipt {
  at: number
  by: string
  name: string
  note?: string
  phoned?: boolean
  message?: ID
}

/** state.ReportRules */
export interface ReportRules {
  limits: ReportLimit[]
  signers?: string[]
  masthead?: string
  to?: string
  copies?: string
  phone?: string
  revision: number
}

/** wire.ReportSignature */
export interface ReportSignature {
  revision: number
  signer?: string
}

/** state.ReportStage */
export type ReportStage = 'first' | 'follow_up' | 'final'

/** state.ReportState */
export type ReportState = 'draft' | 'signed' | 'arrived' | 'received'

/** wire.ReportTakeOver */
export interface ReportTakeOver {
  name?: string
  note?: string
}

/** state.ReportTimes */
export interface ReportTimes {
  every?: number
  at?: string[]
}

/** wire.Restore */
export interface Restore {
  backup?: number
  at: number
}

/** plan.Review */
export interface Review {
  name: string
  exercise?: string
  began: number
  ended?: number
  runs: PlanRun[]
  lines: ReviewLine[]
  by_hand?: ReviewLine[]
}

/** plan.ReviewLine */
export interface ReviewLine {
  run?: ID
  n: number
  level: number
  kind: string
  title: string
  state: StepState
  by?: string
  note?: string
  due: number
  ended?: number
  deadline?: number
  asked?: number
  answered?: number
  late?: LateAnswer[]
  answers?: Asked[]
  reason?: string
  detail?: string
  missing?: string[]
  delivery?: Summary
}

/** wire.RevokedSite */
export interface RevokedSite {
  site: number
  name: string
  at: number
}

/** fusion.Role */
export type Role =
    | 'dispatcher'
    | 'commander'
    | 'operator'
    | 'auditor'
    | 'unit'
    | 'system_admin'
    | 'security_admin'
    | 'audit_admin'

/** state.RollCall */
export interface RollCall {
  id: ID
  group: Num
  lines: number
  by: string
  node: string
  start: number
  end?: number
  cause?: RollEnd
  called: RollEntry[]
  order?: string
  message?: ID
  unheard?: boolean
  unwritten?: boolean
  groups?: Num[]
  exercise?: string
  site?: number
  came?: number
  until_called_off?: boolean
  called_off?: number
  called_off_by?: string
  totals?: Totals
}

/** state.RollEnd */
export type RollEnd = 'done' | 'stopped' | 'interrupted' | 'over'

/** state.RollEntry */
export interface RollEntry {
  unit: Num
  state: RollState
  at?: number
  tries?: number
  call?: ID
  name?: string
  net?: string
  how?: string
  absent?: boolean
  offline?: boolean
  moved?: number
  counted?: number
  unread_text?: boolean
}

/** state.RollState */
export type RollState = 'waiting' | 'calling' | 'answered' | 'silent'

/** rosterfile.RosterDoubt */
export interface RosterDoubt {
  kind: string
  text: string
  roster?: string
  sheet?: string
  line: number
  candidates?: Num[]
}

/** rosterfile.RosterImport */
export interface RosterImport {
  rosters?: DutyRoster[]
  doubts?: RosterDoubt[]
  incomplete: boolean
  applied: boolean
}

/** state.RosterShift */
export interface RosterShift {
  post: string
  from: number
  to: number
  units?: Num[]
}

/** state.RunChange */
export interface RunChange {
  id: ID
  level: number
  note?: string
  exercise?: string
}

/** wire.RunInfo */
export interface RunInfo {
  run: PlanRun
  steps: RunStep[]
}

/** wire.RunRequest */
export interface RunRequest {
  plan?: ID
  level: number
  note?: string
  exercise?: string
}

/** state.RunStep */
export interface RunStep {
  run: ID
  n: number
  step: Step
  state: StepState
  by: string
  added?: boolean
  repeats?: number
  due: number
  began?: number
  ended?: number
  ended_by?: string
  note?: string
  result: StepOutcome
  closed?: boolean
  exercise?: string
}

/** wire.SeatInfo */
export interface SeatInfo {
  unit?: Num
  name: string
  via: string
  talk: boolean
  speaks?: boolean
}

/** wire.Sharing */
export interface Sharing {
  group: Num
  name: string
  all?: boolean
  named?: number[]
  others?: number[]
}

/** state.SharingGap */
export interface SharingGap {
  group: Num
  from: number
  not_reached?: number[]
  unknown?: number[]
}

/** wire.ShiftLog */
export interface ShiftLog {
  position: Position
  from: number
  to: number
  handovers: Handover[]
  messages: Message[]
  alerts: Alert[]
  calls: CallRecord[]
  roll_calls: RollCall[]
  unsigned: Message[]
  receipts: Receipt[]
  entries: Entry[]
  conferences: Conference[]
  logins: DeskLogin[]
  shortfalls: Shortfall[]
  notices: LoggedNotice[]
  signal_only?: SignalOnly[]
  exercises?: ExerciseChange[]
  overdue?: LoggedOverdue[]
  levels?: LoggedLevel[]
}

/** delivery.Shortfall */
export interface Shortfall {
  id: ID
  kind: string
  at: number
  by: string
  title: string
  exercise?: string
  unreached: Unreached[]
  more?: number
}

/** wire.SignalOnly */
export interface SignalOnly {
  order: ID
  names: string[]
}

/** state.Signature */
export interface Signature {
  by: string
  name: string
  at: number
  override?: boolean
  note?: string
}

/** state.Signoff */
export interface Signoff {
  id: ID
  object: ID
  title: string
  notice?: Notice
  level?: RunChange
  starts?: boolean
  basis?: number
  run?: ID
  step?: number
  signers?: Num[]
  wait_s: number
  by: string
  at: number
  exercise?: string
  rejected?: Signature
}

/** wire.SignoffInfo */
export interface SignoffInfo {
  id: ID
  object: ID
  title: string
  author: string
  at: number
  due: number
  exercise?: string
  lines: SignoffLine[]
  recording?: Attachment
  signers?: Recipient[]
  may_sign?: boolean
  outdated?: boolean
  rejected?: Signature
}

/** wire.SignoffLine */
export interface SignoffLine {
  label: string
  text: string
}

/** wire.SignoffList */
export interface SignoffList {
  items: SignoffInfo[]
  warnings?: boolean
  levels?: boolean
}

/** wire.SilentSite */
export interface SilentSite {
  site: number
  name: string
  behind?: number
  reason?: string
}

/** state.Site */
export interface Site {
  number: number
  name: string
  realm: string
  exercise?: string
  incarnation: number
  trial?: boolean
  one_admin?: boolean
}

/** state.SiteBulletin */
export interface SiteBulletin {
  site: number
  name: string
  at: number
  in_force: Bulletin
  ended?: BulletinItem[]
}

/** state.SiteContacts */
export interface SiteContacts {
  site: number
  contacts: KeyContacts
}

/** state.SiteCount */
export interface SiteCount {
  site: number
  people: number
}

/** wire.SiteInfo */
export interface SiteInfo {
  number: number
  name: string
  code?: string
  parent?: number
  exercise?: string
  version: string
  node: string
  nodes: NodeInfo[]
  trunks?: string[]
  conference_trunks?: string[]
  telephones: TelephoneAddress
  emergency?: Record<string, string>
  duty_number?: string
  team_hidden?: boolean
  incarnation: number
  restore?: Restore
  recovered?: number
  kinds?: Kinds
}

/** wire.SiteLink */
export interface SiteLink {
  node: string
  bearer: string
  remote: string
  since: number
  down?: number
  ready: boolean
  rate: number
  queue: SiteQueue[]
  drain_ms: number
  others: boolean
  one_way: boolean
  clear: boolean
  relays?: boolean
  trouble?: string
  thin?: boolean
  lowest?: Precedence
  frames?: boolean
  alone?: boolean
}

/** wire.SiteName */
export interface SiteName {
  site: number
  name: string
}

/** state.SitePlace */
export interface SitePlace {
  code?: string
  parent?: number
}

/** wire.SiteQueue */
export interface SiteQueue {
  count: number
  octets: number
  drain_ms?: number
}

/** wire.SiteRival */
export interface SiteRival {
  incarnation: string
  since: number
  address?: string
}

/** wire.SiteState */
export interface SiteState {
  site: number
  name: string
  code?: string
  parent?: number
  state: 'reachable' | 'forwarded' | 'one_way' | 'cut_off' | 'expelled'
  via?: number[]
  links: SiteLink[]
  heard?: number
  expelled?: number
  our_parent?: boolean
  waiting: number
  octets: number
  queue: SiteQueue[]
  acked: number
  taken: number
  stalled?: number
  blocked?: number
  on_the_way?: number
  explained?: string
  silence?: 'not_tried' | 'no_answer' | 'by_files'
  thin?: boolean
  live?: boolean
  live_groups?: number
  live_bursts?: number
  live_room?: number
  link_errors?: LinkError[]
  lost?: Lost
  release?: string
  cluster_version?: number
  shows_warnings?: boolean
  shows_long_texts?: boolean
  unshown?: Unshown
  incarnation?: string
  rivals?: SiteRival[]
  our_rivals?: string[]
  missing?: number
}

/** state.SiteTally */
export interface SiteTally {
  site: number
  name: string
  came: number
  listed: number
  sent: number
  delivered: number
  read: number
  confirmed: number
  must_confirm: number
  to_call: number
  calling: number
  overdue: number
  unreachable?: number
  bounced?: number
  withheld?: number
  cause?: NoticeEnd
  twins?: Tally
}

/** wire.SiteTrust */
export interface SiteTrust {
  port?: number
  fingerprint: string
}

/** wire.Situation */
export interface Situation {
  site: string
  exercise?: string
  node: string
  version: string
  time: number
  nodes: NodeInfo[]
  items: SituationItem[]
  queue?: SituationQueue
  sites?: SiteState[]
  real_warnings?: string[]
  counts: Record<string, number>
  activities?: Record<string, number>
  warnings?: SituationWarning[]
  responses?: SituationResponse[]
  table?: SituationTable
  totals?: SituationTotals
  exercise_totals?: SituationTotals
  places?: boolean
  pictures?: SituationPicture[]
}

/** wire.SituationAlert */
export interface SituationAlert {
  id: ID
  name: string
  lat: number
  lon: number
  taken: boolean
  exercise?: string
}

/** wire.SituationFigure */
export interface SituationFigure {
  count: number
  at?: number
  late?: boolean
  at_least?: boolean
}

/** wire.SituationIncident */
export interface SituationIncident {
  id: ID
  name: string
  lat: number
  lon: number
  exercise?: string
}

/** wire.SituationItem */
export interface SituationItem {
  kind:
    | 'alert'
    | 'incident'
    | 'order'
    | 'call'
    | 'site'
    | 'link'
    | 'gateway'
    | 'node'
    | 'trouble'
    | 'person'
    | 'talk'
    | 'request'
    | 'unsigned'
    | 'report'
    | 'step'
    | 'warning'
    | 'text'
    | 'unopened'
    | 'incoming'
    | 'missed'
    | 'duty_phone'
    | 'support'
    | 'deadline'
  id: string
  state?: string
  who?: string
  what?: string
  where?: string
  by?: string
  since?: number
  count?: number
  of?: number
  names?: string[]
  to_call?: number
  overdue?: number
  exercise?: string
  signal_only?: string[]
  followed?: boolean
  figures?: Record<string, number>
  zone?: boolean
  carries?: string
  behind?: number
  due?: number
}

/** state.SituationLink */
export interface SituationLink {
  id: ID
  name: string
  expires?: number
  by: string
  at: number
  revoked?: number
  revoked_by?: string
  places?: boolean
  pictures?: boolean
}

/** wire.SituationLinkReply */
export interface SituationLinkReply {
  link: SituationLink
  secret: string
}

/** wire.SituationLinkRequest */
export interface SituationLinkRequest {
  name: string
  expires?: number
  places?: boolean
  pictures?: boolean
}

/** wire.SituationMap */
export interface SituationMap {
  people: SituationPerson[]
  alerts: SituationAlert[]
  incidents: SituationIncident[]
  sites: SituationSite[]
  annotations: Annotation[]
  layers: Layer[]
}

/** wire.SituationMatter */
export interface SituationMatter {
  id: ID
  lead: QueuePart
  ended_by?: string
  below?: MatterHandling[]
}

/** wire.SituationPerson */
export interface SituationPerson {
  unit: Num
  name: string
  kind: UnitKind
  org?: string
  duty?: string
  lat: number
  lon: number
  at: number
  online: boolean
  activity?: Activity
  exercise?: string
}

/** wire.SituationPicture */
export interface SituationPicture {
  id: ID
  name: string
}

/** wire.SituationQueue */
export interface SituationQueue {
  items: SituationMatter[]
  total: number
  lives: number
}

/** wire.SituationResponse */
export interface SituationResponse {
  name: string
  level: number
  since: number
  exercise?: string
}

/** wire.SituationRow */
export interface SituationRow {
  site?: number
  name?: string
  state?:
    | 'here'
    | 'reachable'
    | 'forwarded'
    | 'one_way'
    | 'cut_off'
    | 'expelled'
    | 'stalled'
    | 'unknown'
  cut_below?: number
  delayed?: boolean
  untaken?: number
  unsigned?: boolean
  figures: Record<string, SituationFigure>
}

/** wire.SituationSheet */
export interface SituationSheet {
  site: string
  time: number
  sites?: SiteState[]
  table: SituationTable
}

/** wire.SituationSite */
export interface SituationSite {
  site: number
  name: string
  state:
    | 'here'
    | 'reachable'
    | 'forwarded'
    | 'one_way'
    | 'cut_off'
    | 'expelled'
    | 'stalled'
    | 'unknown'
  parent?: number
  lat: number
  lon: number
}

/** wire.SituationTable */
export interface SituationTable {
  exercise?: string
  rows: SituationRow[]
  total: SituationRow
}

/** wire.SituationTotals */
export interface SituationTotals {
  figures: Record<string, number>
  incidents: number
  unsigned: number
  moved_by_answers?: boolean
}

/** wire.SituationWarning */
export interface SituationWarning {
  id: ID
  title: string
  colour: WarningColour
  exercise?: string
  listed: number
  reached: number
  area?: WarningZone[]
  answers?: AnswerSum
}

/** notify.SpeechDraft */
export interface SpeechDraft {
  title?: string
  text?: string
  exercise?: string
}

/** notify.SpeechPreview */
export interface SpeechPreview {
  words: string
  sound: string
  fallback?: boolean
}

/** state.StalledSite */
export interface StalledSite {
  site: number
  name: string
  people: number
}

/** state.StandIn */
export interface StandIn {
  for: string
  round: number
  open?: boolean
  agreed?: number
}

/** state.Statement */
export interface Statement {
  at_post?: boolean
  moved?: number
  whole?: boolean
  help?: boolean
}

/** wire.Status */
export interface Status {
  node: string
  version: string
  uptime_s: number
  time: number
  leader: boolean
  quorum: boolean
  degraded: string[]
  disk_free: number
  disk_total: number
  consoles: number
  phones: number
  calls: number
  talking: number
  rss: number
  clock_error_ms: number
  nodes?: NodeInfo[]
  files_lacking?: number
  power?: Power
  retention_backlog?: number
  faults?: SituationItem[]
  problems?: ProblemSummary
}

/** state.Stay */
export interface Stay {
  came: number
  left?: number
}

/** state.Step */
export interface Step {
  level: number
  kind: StepKind
  title: string
  to?: string[]
  text?: string
  after?: number
  within?: number
  again?: boolean
  urgent?: boolean
  hazard?: string
  colour?: string
  divisions?: string[]
  lasts?: number
  every?: number
  at?: string[]
}

/** state.StepKind */
export type StepKind =
    | 'group'
    | 'patch'
    | 'call'
    | 'message'
    | 'warning'
    | 'conference'
    | 'cameras'
    | 'reports'
    | 'task'

/** state.StepOutcome */
export interface StepOutcome {
  reason?: string
  detail?: string
  missing?: string[]
  objects?: ID[]
  groups?: Num[]
  asked?: Asked[]
  times?: ReportTimes
  notice?: ID
  meant?: Num[]
}

/** state.StepState */
export type StepState = 'waiting' | 'running' | 'asked' | 'done' | 'failed' | 'skipped' | 'cancelled'

/** matter.Matter */
export interface StoredMatter {
  id: ID
  state: MatterState
  kind: QueueKind
  unit?: Num
  incident?: ID
  exercise?: string
  opened: number
  taken_by?: string
  taken_at?: number
  position?: Num
  safe?: number
  ended?: number
  results?: MatterResult[]
  ended_by?: string
  below?: MatterHandling[]
  far_names?: Record<string, string>
  news: number
  parts: MatterPart[]
}

/** state.PhoneInvitation */
export interface StoredPhoneInvitation {
  id: ID
  user?: string
  groups?: Num[]
  team?: string
  uses: number
  used: number
  ends: number
  lasts?: number
  by: string
  at: number
  revoked?: number
  revoked_by?: string
  approve?: boolean
  people?: Num[]
  enrolled?: Num[]
}

/** state.StoredWarning */
export interface StoredWarning {
  id: WarningID
  kind: WarningKind
  refers?: WarningID[]
  status: WarningStatus
  scope: WarningScope
  audience?: string
  note?: string
  parts?: WarningPart[]
}

/** wire.Stream */
export interface Stream {
  burst: ID
  talk: Talk
  talker: Num
  name: string
  emergency: boolean
  precedence: Precedence
  exercise?: string
}

/** state.StreamKey */
export interface StreamKey {
  id: ID
  name: string
  groups?: Num[]
  by: string
  at: number
}

/** wire.StreamKeyReply */
export interface StreamKeyReply {
  key: StreamKey
  addresses: string[]
}

/** wire.StreamKeyRequest */
export interface StreamKeyRequest {
  name: string
  groups?: Num[]
}

/** delivery.Summary */
export interface Summary {
  id: ID
  step?: number
  state: DeliveryState
  needs_confirmation?: boolean
  done: boolean
  people: Counts
  sites: Counts
  totals?: Totals
  unreached: Unreached[]
  more?: number
  awaited?: Awaited[]
  unconfirmed?: Num[]
  signal_only?: string[]
  ended?: NoticeEnd
  trouble?: Trouble
}

/** wire.SupportHandledRequest */
export interface SupportHandledRequest {
  at: number
}

/** state.TAKDevice */
export interface TAKDevice {
  id: ID
  name: string
  user?: string
  partner?: ID
  feed?: boolean
  unit?: Num
  by: string
  at: number
}

/** wire.TAKDeviceInfo */
export interface TAKDeviceInfo {
  id: ID
  name: string
  user?: string
  partner?: ID
  feed?: boolean
  unit?: Num
  by: string
  at: number
  online: boolean
}

/** wire.TAKDevices */
export interface TAKDevices {
  address?: string
  items: TAKDeviceInfo[]
  partners: TAKPartner[]
}

/** wire.TAKPackage */
export interface TAKPackage {
  id: ID
  zip: string
  mumble?: MumbleLink
}

/** wire.TAKPartner */
export interface TAKPartner {
  id: ID
  name: string
}

/** wire.TAKRequest */
export interface TAKRequest {
  name: string
  unit?: Num
  partner?: ID
  feed?: boolean
}

/** account.TOTPReply */
export interface TOTPReply {
  secret: string
  uri: string
}

/** state.Taking */
export interface Taking {
  by: string
  unit: Num
  at: number
}

/** fusion.Talk */
export type Talk = string

/** wire.TalkState */
export interface TalkState {
  talk: Talk
  patch?: ID
  seats: SeatInfo[]
  more_seats?: number
  talker?: Num
  name?: string
  burst?: ID
  since?: number
  emergency?: boolean
  exercise?: string
  net?: string
  alarms?: Num[]
  queue?: SeatInfo[]
  hearing: number
  deaf?: string[]
  unheard?: string[]
  unheard_at?: number
}

/** state.Tally */
export interface Tally {
  listed: number
  sent: number
  delivered: number
  read: number
  confirmed: number
  must_confirm: number
  to_call: number
  calling: number
  overdue: number
  unreachable?: number
  bounced?: number
  withheld?: number
}

/** wire.TaskAnswer */
export interface TaskAnswer {
  who?: Num
  text?: string
}

/** wire.TelephoneAddress */
export interface TelephoneAddress {
  host: string
  udp?: number
  tcp?: number
  tls?: number
}

/** groups.Temporary */
export interface Temporary {
  name: string
  units: Num[]
  groups: Num[]
  minutes: number
  partial?: boolean
  alert?: ID
  sites?: number[]
  below?: number[]
}

/** groups.TemporaryReply */
export interface TemporaryReply {
  number: Num
  name: string
  kind: GroupKind
  priority: number
  precedence: Precedence
  talk_limit?: number
  open: boolean
  ends?: number
  revision: number
  dispatchers_assign?: boolean
  alert?: ID
  left_out?: Num[]
}

/** partner.Text */
export interface Text {
  id: ID
  group: ID
  name?: string
  text: string
  exercise?: boolean
}

/** state.TextVerdict */
export type TextVerdict = 'understood' | 'unclear' | 'request' | 'distress'

/** wire.ThinItem */
export interface ThinItem {
  id: ID
  site: number
  kind: 'message' | 'alert' | 'warning' | 'report' | 'photo' | 'voice' | 'other'
  object: ID
  from?: Num
  text?: string
  at: number
  precedence: Precedence
  way: ThinWay
  help?: boolean
  moved?: 'forward' | 'later'
  moves: string[]
  sites?: number[]
}

/** wire.ThinLine */
export interface ThinLine {
  items: ThinItem[]
  more?: number
}

/** wire.ThinMoveRequest */
export interface ThinMoveRequest {
  site: number
  to: 'forward' | 'later' | 'normal'
}

/** wire.ThinWay */
export interface ThinWay {
  site: number
  name: string
  state: 'in_line' | 'sent' | 'needs_fast' | 'further'
  bearer?: string
  place?: number
  wait_ms?: number
  left?: number
  held?: 'too_large' | 'precedence' | 'dispatcher'
}

/** basemap.ServerStatus */
export interface TileServerStatus {
  id: string
  asked?: boolean
  reason?: string
  detail?: string
}

/** state.Timeline */
export interface Timeline {
  id: ID
  title: string
  kind: TimelineSubject
  about?: ID
  from: number
  to?: number
  by: string
  at: number
}

/** timeline.Answers */
export interface TimelineAnswers {
  asked: number
  delays: TimelineDelays
  first?: TimelineItem
  unanswered: TimelineItem[]
}

/** timeline.Coverage */
export interface TimelineCoverage {
  meant: number
  reached: number
  confirmed: number
}

/** timeline.Delays */
export interface TimelineDelays {
  count: number
  least: number
  median: number
  longest: number
}

/** timeline.EnteredClock */
export interface TimelineEnteredClock {
  who: string
  at: number
  measured: number
}

/** timeline.Figures */
export interface TimelineFigures {
  began: number
  counts: Record<string, number>
  others?: number
  earlier?: number
  outcome: Record<string, number>
  moments: TimelineItem[]
  alerts: TimelineAnswers
  zones: TimelineAnswers
  calls: TimelineAnswers
  first_reports: TimelineItem[]
  reaches: TimelineReach[]
  outages: TimelineSpell[]
}

/** timeline.File */
export interface TimelineFile {
  name: string
  type: string
  size: number
  ref?: string
  came?: number
  awaited?: boolean
}

/** timeline.Gap */
export interface TimelineGap {
  site: number
  name: string
  reason: string
  from: number
  to: number
}

/** timeline.Item */
export interface TimelineItem {
  key: string
  site: number
  kind: TimelineKind
  what?: string
  at: number
  until?: number
  known?: number
  written?: number
  unit?: Num
  who?: string
  to?: string[]
  groups?: string[]
  text?: string
  reason?: string
  of?: string
  place?: TimelinePlace
  files?: TimelineFile[]
  exercise?: string
  urgent?: boolean
  filed?: boolean
  incoming?: boolean
  waited?: number
  coverage?: TimelineCoverage
  signed?: TimelineSignature[]
  bearers?: string[]
  unasked?: string[]
  late_at?: TimelineLateSite[]
  late_sites?: number
  relayed?: boolean
  earlier?: boolean
}

/** timeline.Kind */
export type TimelineKind =
    | 'speech'
    | 'call'
    | 'message'
    | 'picture'
    | 'alert'
    | 'order'
    | 'warning'
    | 'receipt'
    | 'report'
    | 'plan'
    | 'log'
    | 'link'
    | 'position'

/** timeline.LateSite */
export interface TimelineLateSite {
  name: string
  after?: number
  never?: boolean
}

/** timeline.Mark */
export interface TimelineMark {
  id: ID
  timeline: ID
  at: number
  text: string
  by: string
  written: number
  who: string
}

/** timeline.Missed */
export interface TimelineMissed {
  site?: number
  name: string
  reached?: boolean
  reason?: string
  post?: TimelinePost
}

/** timeline.Overview */
export interface TimelineOverview {
  timeline: Timeline
  site: number
  site_name: string
  from: number
  to: number
  goes_on?: boolean
  exercise?: string
  below: TimelineShare[]
  gaps: TimelineGap[]
  marks: TimelineMark[]
  groups: string[]
  annotations: Annotation[]
  videos: TimelineItem[]
  signer: string
}

/** timeline.Page */
export interface TimelinePage {
  items: TimelineItem[]
  until: number
  last?: boolean
}

/** timeline.Place */
export interface TimelinePlace {
  lat: number
  lon: number
}

/** timeline.Post */
export interface TimelinePost {
  township?: string
  village?: string
  duty?: string
}

/** timeline.Reach */
export interface TimelineReach {
  item: TimelineItem
  confirmations: TimelineDelays
  missed: TimelineMissed[]
  more?: number
  uncounted?: number
}

/** wire.TimelineRequest */
export interface TimelineRequest {
  kind?: TimelineSubject
  about?: ID
  title?: string
  from?: number
  to?: number
}

/** timeline.Share */
export interface TimelineShare {
  site: number
  name: string
  child?: boolean
  state:
    | 'not_asked'
    | 'older'
    | 'asked'
    | 'packing'
    | 'arriving'
    | 'complete'
    | 'failed'
    | 'dropped'
  reason?: string
  asked?: number
  came?: number
  ahead?: number
  doubt?: number
  entered?: TimelineEnteredClock
  have?: number
  size?: number
}

/** timeline.Signature */
export interface TimelineSignature {
  who: string
  after: number
}

/** timeline.Spell */
export interface TimelineSpell {
  site: number
  name: string
  to?: string
  what: 'cut_off' | 'fallback' | 'forwarded' | 'one_way' | 'battery' | 'server_down'
  bearers?: string[]
  from: number
  until: number
  open?: boolean
  server_down?: number
}

/** state.TimelineSubject */
export type TimelineSubject = 'incident' | 'response' | 'exercise' | 'period'

/** wire.TokenReply */
export interface TokenReply {
  token: string
  expires?: number
}

/** state.Totals */
export interface Totals {
  meant: number
  confirmed: number
  moved?: number
  reporters?: number
}

/** wire.TownshipReply */
export interface TownshipReply {
  text: string
}

/** wire.TownshipRequest */
export interface TownshipRequest {
  name: string
  code: string
  duty_number?: string
  site?: number
  file?: boolean
  replace?: boolean
}

/** state.TrackPoint */
export interface TrackPoint {
  unit: Num
  lat: number
  lon: number
  accuracy_m?: number
  at: number
  exercise?: string
  learned: number
  gap?: boolean
}

/** state.TrackPolicy */
export interface TrackPolicy {
  days: number
  points: number
  revision: number
}

/** state.TreeSummary */
export interface TreeSummary {
  root: number
  sites: number
}

/** delivery.Trouble */
export type Trouble = 'late' | 'failed' | 'misses'

/** state.UnansweredSite */
export interface UnansweredSite {
  site: number
  name: string
  reason: 'waiting' | 'cut_off' | 'thin_link' | 'old_release' | 'moved' | 'out_of_tree'
}

/** wire.UnarrivedReport */
export interface UnarrivedReport {
  report: ID
  incident: ID
  title: string
  stage: ReportStage
  number?: number
  signed: number
  due?: number
  to?: number
  to_name?: string
  exercise?: string
  delivery: Summary
}

/** state.Unclear */
export interface Unclear {
  read_by?: string
}

/** state.Unit */
export interface Unit {
  number: Num
  name: string
  kind: UnitKind
  org?: string
  revoked?: boolean
  revision: number
  self_named?: boolean
  into?: Num
}

/** state.UnitKind */
export type UnitKind = 'person' | 'phone' | 'terminal' | 'gateway'

/** state.UnopenedThread */
export interface UnopenedThread {
  to: Num
  from?: Num
  count: number
  since: number
  latest: number
  seq: number
}

/** delivery.Unreached */
export interface Unreached {
  site?: number
  unit?: Num
  name: string
  reason: DeliveryReason
  advice: DeliveryAdvice
  people?: number
  telephone?: string
  obstacle?: Obstacle
}

/** state.Unshown */
export interface Unshown {
  messages?: number
  reports?: number
  warnings?: number
}

/** wire.Upload */
export interface Upload {
  id: ID
  offset: number
  size: number
  done: boolean
  file?: Attachment
}

/** state.User */
export interface User {
  name: string
  unit: Num
  roles: Role[]
  disabled?: boolean
  must_change?: boolean
  totp?: boolean
  revision: number
}

/** wire.UserPut */
export interface UserPut {
  user: User
  password?: string
}

/** fleet.Verb */
export type Verb = 'call' | 'check' | 'locate' | 'stun' | 'revive'

/** state.Vetting */
export interface Vetting {
  unit: Num
  vouch?: boolean
}

/** wire.VideoClip */
export interface VideoClip {
  name: string
  from: number
  to: number
  size?: number
}

/** wire.VideoPlay */
export interface VideoPlay {
  speed: number
  at_ms?: number
}

/** wire.VideoPreset */
export interface VideoPreset {
  number: number
  name: string
}

/** wire.VideoRate */
export interface VideoRate {
  what: string
  layer: number
  bps: number
}

/** wire.VideoRecording */
export interface VideoRecording {
  source: ID
  name: string
  folder?: string
  groups?: Num[]
  from: number
  to: number
  size: number
  kept?: boolean
  live?: boolean
  talks?: Talk[]
  node?: string
  until?: number
}

/** wire.VideoRecordings */
export interface VideoRecordings {
  items: VideoRecording[]
  next?: string
  unreached?: string[]
}

/** wire.VideoReplay */
export interface VideoReplay {
  source: ID
}

/** wire.VideoSlot */
export interface VideoSlot {
  slot: number
  source: ID
  step?: 'moving' | 'slower' | 'stills' | 'nothing'
  layer?: number
  every_ms?: number
  why?: string
}

/** wire.VideoSource */
export interface VideoSource {
  id: ID
  name: string
  kind: 'console' | 'screen' | 'body' | 'drone' | 'mobile' | 'fixed' | 'field' | 'call'
  codec?: string
  unit?: Num
  groups?: Num[]
  site?: number
  place?: string
  numbers?: string[]
  folder?: string
  online: boolean
  fault?: string
  powers?: ('steers' | 'records' | 'speaks' | 'sounds' | 'plays')[]
  steered_by?: string
}

/** wire.VideoSteer */
export interface VideoSteer {
  pan?: number
  tilt?: number
  zoom?: number
  preset?: number
  do?: 'go' | 'set' | 'forget'
}

/** wire.VideoTicket */
export interface VideoTicket {
  path: string
  until: number
}

/** wire.VideoTurn */
export interface VideoTurn {
  at_ms: number
  burst: Burst
}

/** wire.VideoTurns */
export interface VideoTurns {
  from: number
  to: number
  items: VideoTurn[]
}

/** state.Vouch */
export interface Vouch {
  by: number
  name: string
  refuted?: boolean
}

/** notify.WaitingAbove */
export interface WaitingAbove {
  unit: Num
  name: string
  reached?: boolean
  stuck?: boolean
}

/** state.WarningArrival */
export interface WarningArrival {
  id: ID
  state: ArrivalState
  why: ArrivalReason
  at: number
  source: string
  kind: NoticeKind
  title: string
  colour: WarningColour
  exercise?: string
  warning: StoredWarning | null
  original?: Attachment
  signed?: boolean
  notes?: string[]
  intake?: IntakeChanges
}

/** warning.Circle */
export interface WarningCircle {
  centre: WarningPoint
  metres: number
}

/** warning.Code */
export interface WarningCode {
  system?: string
  value?: string
}

/** warning.Colour */
export type WarningColour = 'unknown' | 'red' | 'orange' | 'yellow' | 'blue'

/** notify.WarningDraft */
export interface WarningDraft {
  hazard: string
  colour: WarningColour
  divisions?: string[]
  polygons?: WarningPoint[][]
  circles?: WarningCircle[]
  place?: string
  issuer?: string
  starts?: number
  ends?: number
  headline?: string
  description?: string
  instruction?: string
  short?: string
  spoken?: string
  recording?: Attachment
  audience?: Audience
  actual?: boolean
  new_audience?: boolean
}

/** wire.WarningExtension */
export interface WarningExtension {
  ends: number
}

/** warning.ID */
export interface WarningID {
  sender?: string
  identifier?: string
  sent?: string
}

/** warning.Kind */
export type WarningKind = 'alert' | 'update' | 'cancel'

/** warning.ListedHazard */
export interface WarningListedHazard {
  code: string
  name: string
  aliases?: string[]
}

/** warning.Means */
export type WarningMeans = 'SMS' | 'SPEAKER' | 'BROADCAST'

/** warning.Part */
export interface WarningPart {
  hazard?: string
  colour: WarningColour
  period: WarningPeriod
  area?: WarningZone[]
  texts?: WarningText[]
  all_clear?: boolean
  urgency?: string
  certainty?: string
  categories?: string[]
  responses?: string[]
}

/** warning.Period */
export interface WarningPeriod {
  effective?: string
  onset?: string
  expires?: string
  event_ends?: string
}

/** warning.Point */
export interface WarningPoint {
  lat: number
  lon: number
}

/** wire.WarningPreview */
export interface WarningPreview {
  warning: WarningWarning
  short: string
  spoken: string
  exercise?: string
  notes?: string[]
  people: number
  unknown: number
  left_out?: number
  only_here?: boolean
  partners?: string[]
  unreachable: number
  unreached?: Recipient[]
  no_speech?: boolean
  calls?: CallForecast
}

/** state.WarningRule */
export interface WarningRule {
  name: string
  confirm: boolean
  unread_s: number
  read_s: number
  again_s: number
  rounds: number
  overdue_s: number
  colours: WarningColour[]
  duties?: string[]
}

/** warning.Scope */
export type WarningScope = 'public' | 'restricted' | 'private'

/** warning.Status */
export type WarningStatus = 'actual' | 'exercise' | 'test'

/** state.WarningTemplate */
export interface WarningTemplate {
  hazard: string
  colour: WarningColour
  headline: string
  description: string
  instruction: string
  short: string
  spoken: string
  hours: number
  revision: number
}

/** warning.Text */
export interface WarningText {
  language?: string
  event?: string
  issuer?: string
  places?: string[]
  headline?: string
  description?: string
  instruction?: string
  web?: string
  wordings?: WarningWording[]
}

/** warning.Warning */
export interface WarningWarning {
  id: WarningID
  kind: WarningKind
  refers?: WarningID[]
  status: WarningStatus
  scope: WarningScope
  audience?: string
  note?: string
  parts?: WarningPart[]
}

/** warning.Wording */
export interface WarningWording {
  means?: WarningMeans
  text?: string
}

/** warning.Zone */
export interface WarningZone {
  divisions?: string[]
  codes?: WarningCode[]
  polygons?: WarningPoint[][]
  circles?: WarningCircle[]
  lines?: WarningPoint[][]
  lost_divisions?: boolean
  lost_shapes?: boolean
}

/** wire.WayRequest */
export interface WayRequest {
  to: Num[]
  text: string
  precedence: Precedence
}

/** wire.Welcome */
export interface Welcome {
  seq: number
  site: SiteInfo
  me: Me
  time: number
  person_status?: PersonStatus
}

/** state.Why */
export type Why = 'area' | 'unknown' | 'named' | 'earlier' | 'deputy' | 'merged'
