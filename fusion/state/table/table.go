package table

import "github.com/guantong-net/guantong/fusion/state/kv"

// These are the tables of a site's state, except for those of the packages ledger and search. Each comment reads
// "parts of the key → value". A letter in quotes is a tag, which divides a table among several kinds of record.
// The files and names are those of package state, or of state/apply and below.
const (
	Counters        kv.Table = 'C' // counters, a single record
	Site            kv.Table = 's' // Site, a single record
	Group           kv.Table = 'g' // number → Group
	Unit            kv.Table = 'u' // number → Unit
	Position        kv.Table = 'p' // number → Position
	Member          kv.Table = 'M' // group, unit → Member
	Membership      kv.Table = 'N' // unit, group → nothing
	MemberCount     kv.Table = 'K' // group → number of members
	User            kv.Table = 'U' // name → User
	UserSecret      kv.Table = 'S' // name → UserSecret
	UserOfUnit      kv.Table = 'V' // unit, name → nothing
	Extension       kv.Table = 'e' // unit → Extension
	ExtensionName   kv.Table = 'E' // SIP user name → unit
	ExtensionSecret kv.Table = 'F' // unit → ExtensionSecret
	Handover        kv.Table = 'h' // position, time, ID → Handover
	Patch           kv.Table = 'P' // ID → Patch
	PatchOf         kv.Table = 'Q' // group → ID of its patch
	Message         kv.Table = 'm' // ID → Message
	MessageTime     kv.Table = 't' // HLC, seq → ID
	MessageSeq      kv.Table = 'i' // seq → ID
	Mailbox         kv.Table = 'n' // number of the sender or a recipient, HLC, seq → ID
	Unsigned        kv.Table = 'o' // position or unit that still has to sign, seq → ID
	Lifetime        kv.Table = 'y' // when the lifetime ends, seq → ID
	Receipt         kv.Table = 'r' // message, recipient → Receipt
	Alert           kv.Table = 'a' // ID → Alert
	AlertTime       kv.Table = 'A' // raised, ID → nothing
	AlertOpen       kv.Table = 'O' // ID → nothing
	Burst           kv.Table = 'b' // ID → Burst
	BurstTime       kv.Table = 'B' // start, ID → nothing
	BurstGroup      kv.Table = 'c' // group, start, ID → nothing
	BurstTalker     kv.Table = 'k' // talker, start, ID → nothing
	Call            kv.Table = 'l' // ID → CallRecord
	CallTime        kv.Table = 'L' // start, ID → nothing
	File            kv.Table = 'f' // hash → StoredFile
	FileTime        kv.Table = 'G' // stored at, hash → nothing
	FileRef         kv.Table = 'R' // hash, ID of the object that names it → nothing
	Audit           kv.Table = 'z' // seq → Audit
	Event           kv.Table = 'v' // seq → StoredEvent
	Node            kv.Table = 'W' // ID → Node
	Token           kv.Table = 'J' // hash → JoinToken
	Recovery        kv.Table = 'I' // incarnation → Recovery
	Version         kv.Table = 'X' // VersionChange, a single record
	Peer            kv.Table = 'w' // site → Peer
	Share           kv.Table = 'Z' // group, site that shares it → nothing
	Copy            kv.Table = 'j' // number of a unit or group that another site has defined here → CopyOf
	Told            kv.Table = 'q' // our unit, site → sentUnit: what that site was last sent of it
	Carriage        kv.Table = '9' // message or burst, site → Carriage: how far it has come to that site
	Await           kv.Table = '<' // hash → Content that isn't here yet
	AwaitOf         kv.Table = '>' // hash, ID of the object that names it → nothing
	Fix             kv.Table = '%' // unit → Fix
	Refused         kv.Table = '&' // ID of the refused command of this terminal → SendRefusal
	Heard           kv.Table = '(' // site → when something last came from it
	Place           kv.Table = ')' // SitePlace, a single record
	Invitation      kv.Table = '*' // hash → SiteInvitation
	// Edit: edits and members of shared groups. See unsharedKey, OverlayKey, requestKey and memberSetKey.
	Edit           kv.Table = '+'
	Lost           kv.Table = '!' // site → Lost
	Layer          kv.Table = '"' // ID → Layer
	RollCall       kv.Table = ',' // start, ID → RollCall; an order to evacuate is stored as one too
	Conference     kv.Table = '{' // ID → Conference
	ConferenceTime kv.Table = '|' // start, ID → nothing
	ConferenceOf   kv.Table = '}' // group → ID of its conference
	Attendee       kv.Table = '~' // conference, Person → Attendee
	Attendees      kv.Table = '^' // conference → number of attendees
	Minute         kv.Table = '_' // conference, time, ID → Minute
	Arrangement    kv.Table = '`' // user, name → Arrangement
	Contact        kv.Table = '/' // unit → Contact
	Seen           kv.Table = ']' // unit → Seen
	Picture        kv.Table = '?' // ID of the message that it asks for → PictureRequest
	SituationLink  kv.Table = '[' // hash of its secret → SituationLink
	Entry          kv.Table = '#' // ID → Entry
	EntryTime      kv.Table = '$' // time, ID → nothing
	Incident       kv.Table = '@' // ID → Incident
	IncidentTime   kv.Table = ':' // opened, ID → nothing
	IncidentOpen   kv.Table = ';' // ID → nothing
	IncidentItem   kv.Table = '.' // incident, kind/key → IncidentItem
	IncidentItems  kv.Table = '-' // incident → number of items
	Import         kv.Table = ' ' // "i", ID → PeopleImport; "s", ID, row → AccountSheet
	// Phone: "i", ID → PhoneInvitation; "c", hash of its code → ID; "p", ID → EnrolledPhone; "s", ID → hash;
	// "u", user/ID → nothing; "w", ID → PhoneSubscription. See also SelfNamedKey and SamePersonKey.
	Phone        kv.Table = '\''
	Plan         kv.Table = 0xB0 // plans, runs, steps and exercises: see the keys in plan*.go and exercise*.go
	RunTime      kv.Table = 0xB1 // started, ID → nothing
	ExerciseTime kv.Table = 0xB2 // began, ID → nothing
	Done         kv.Table = 'd'  // request ID → outcome
	DoneTime     kv.Table = 'D'  // start of forgetAfter, request ID → nothing
)

// ZoneVisits: a danger zone's ID → ZoneVisits.
const ZoneVisits kv.Table = 0xA3

// The tables of partners.
const (
	Partner    kv.Table = 0xA4 // ID → Partner
	Disclosure kv.Table = 0xA5 // ID → Disclosure
)

// Report holds incident reports. A tag follows it: "r", ID → Report; "i", incident, ID; "u", unit, time, ID;
// "t", sender, thread → incident; "w", sender, ID of a report that waits; "c", incident → ReportChain;
// "a", incident of an active chain; "n", year → last issue; "s" → ReportRules.
const Report kv.Table = 0xA0

// Checkup: see the keys in checkup.go.
const Checkup kv.Table = 0xBB

// The tables that say who is called, and whether they can be.
const (
	Roster kv.Table = 0xB6 // "r", name → DutyRoster; "a", ID → Absence; "v" → their revision; "c" → CallPolicy
	Reach  kv.Table = 0xBA // see the keys in reach.go
)

const (
	Signoff  kv.Table = 0xBD // ID → Signoff
	Bulletin kv.Table = 0xBE // see the keys in bulletin*.go
)

// Lookup: see the keys in lookup.go.
const Lookup kv.Table = 0xDE

// The locations that this site passes on.
const (
	FixFeed  kv.Table = 0xDA // serial → FeedEntry
	FixRelay kv.Table = 0xDB // see the keys in fix.go
)

// The tables that reviews read.
const (
	// Timeline: "t", ID → Timeline; "m", timeline, ID → TimelineMark; "g", timeline, site → Gathering; "o", asker,
	// its timeline → OwedTimeline; "d", its end → Downtime; "c", timeline → its oldest copy's start; "e", site →
	// the time of an erasure there; "a", asker.
	// "p", alert → its list of AlertPress.
	Timeline    kv.Table = 0xA7
	Outage      kv.Table = 0xA8 // time → Outage
	MessageCame kv.Table = 0xA9 // "m", a message's ID → when it came; "t", that time, ID → nothing; see lateKeys
)

// The tables of tracks.
const (
	// Track: "p", unit, tier, start of a step → StoredPoint; "n", tier → number of points; "e", unit whose track
	// is being erased; "r" → TrackPolicy.
	Track     kv.Table = 0xA1
	TrackTime kv.Table = 0xA2 // tier as a digit, time, unit → nothing
)

// Mumble: "d", ID → MumbleDevice; "u", user/ID → nothing;
// "s", hash of a secret → ID of a MumbleDevice, or of a partner's TAKDevice, which may have ended;
// "n" → how many have ended; "e", that count modulo maxEndedSecrets → hash of an ended one's secret.
const Mumble kv.Table = 0xED

// TAK: ID → TAKDevice.
const TAK kv.Table = 0xA6

// The tables of log-ins.
const (
	Login      kv.Table = 0xB7 // user → Login
	HandOut    kv.Table = 0xB9 // number in the audit → Audit that is not checked yet
	ProgramKey kv.Table = 0xB8 // hash of its secret → ProgramKey
)

// StreamKey: hash of its secret → StreamKey.
const StreamKey kv.Table = 0xAA

// BaseMap: ID → MapFile.
const BaseMap kv.Table = 0xCE

// UnreadText: seq of a message that waits for a dispatcher → ID.
const UnreadText kv.Table = 0xC8

// UnreadOf: writer, seq of a message in UnreadText that has a verdict → ID.
const UnreadOf kv.Table = 0xF4

// Listed finds the notices of which a unit is a recipient: "u", unit of this site, when the notice came, its ID →
// nothing; "s" → when this index began.
const Listed kv.Table = 0xF5

// LeftOut: group → the numbers of those who couldn't become members.
const LeftOut kv.Table = 0xD1

// LimitedCA: the list of LimitedCA, a single record.
const LimitedCA kv.Table = 0xF3

// PersonStatus: unit → PersonStatus.
const PersonStatus kv.Table = 0xEC

// Emblem: Emblem, a single record.
const Emblem kv.Table = 0xE8

// Unopened: recipient, sender or 0 → UnopenedThread.
const Unopened kv.Table = 0xCA

// EndedGroup: number of a group that is gone → its last name.
const EndedGroup kv.Table = 0xC9

// Retired: number of a deleted unit.
const Retired kv.Table = 0xDF

// FormerMember: "m", group → urgentMessages; "g", group, seq, unit → FormerMember; "u", unit, seq, group → the same.
const FormerMember kv.Table = 0xCB

// Missed: message, site → Missed.
const Missed kv.Table = 0xCD

// The indexes of orders to evacuate, and of the messages that must not get lost among later ones (MustBeHeeded).
const (
	RollIndex     kv.Table = 0xF6 // see the keys in order.go and apply/order_index.go, and UntoldKey
	StandingOrder kv.Table = 0xF7 // group or unit, start, ID → nothing
	Heeded        kv.Table = 0xF8 // number of a recipient, HLC or later arrival, seq → ID
	OrderDue      kv.Table = 0xF9 // when an order needs upkeep, ID → nothing
)

// Unlisted: ended order → the members who didn't fit into its list of those who must confirm it.
const Unlisted kv.Table = 0xE0

// The tables of other sites' incarnations and releases.
const (
	Lineage kv.Table = 0xC6 // "l", site → Lineage; "r", site → RivalReport; "s", site, incarnation → last settled op
	// Release: "o" → our Release; "p", site, incarnation → Release; "u", site → Unshown; "m", site, ID of a long
	// message → nothing; "f" → flashRoute.
	Release kv.Table = 0xC7
)

// Condition has the conditions and key contacts of this site and those below it: see condition.go and key_contacts.go.
const Condition kv.Table = 0xDC

// The tables of the tree of sites.
const (
	Tree         kv.Table = 0xD2 // see the keys in tree.go
	Circular     kv.Table = 0xD3 // see the keys in circular.go
	CircularDue  kv.Table = 0xD4 // time, circular → nothing
	CircularSent kv.Table = 0xD5 // time, ID of one of our circulars → sentCircular
	WideShare    kv.Table = 0xD6 // group → the sites that share it, if Share would need too many records
	WideCarriage kv.Table = 0xD7 // message → WideCarriage
	ToldFar      kv.Table = 0xD8 // our unit → farUnit
)

// The tables of annotations.
const (
	// Annotation: "a", ID → StoredAnnotation; "t", ID → annotationOwner; "c", site → next ID to send there;
	// "d", ID → an ended TAKDevice; "w", device → []ToldDrawing; "g", group → when it was first told of one;
	// "s", device → []TAKItem; "o" and "f" → annotationUsage of our own and of foreign ones.
	Annotation        kv.Table = 0xCF
	AnnotationDeleted kv.Table = 0xD0 // when the deletion came, ID → nothing
)

// The tables of the duty room's queue.
const (
	Carried    kv.Table = 0xFA // for the alerts that are raised when no dispatcher comes: see alert_carrier.go
	MissedCall kv.Table = 0xFB // start, ID → nothing; the calls that nobody has returned
	AlertCopy  kv.Table = 0xFC // quiet copies of untaken alerts: "s", ID → sentCopy; "k", site, ID → KeptCopy
)

// RadioOwner: Radio.Key → unit.
const RadioOwner kv.Table = 0x9D

// Stun: Radio.Key → Stun.
const Stun kv.Table = 0x9E

// Equipment: "e", ID → Equipment; "s" → ID of the last change.
const Equipment kv.Table = 0x9F

// TownshipBook has what a county and its townships know of each other's address books: see township_book.go.
const TownshipBook kv.Table = 0x99

// FileSketch has the sketches of our attachments that are owed, or can't be made: see file_sketch.go.
const FileSketch kv.Table = 0x9C

// DivisionName: code → DivisionName.
const DivisionName kv.Table = 0xB4

// The tables of notices.
const (
	// Notice: "n", ID → Notice; "o", ID of an open one; "d", ID of one with evidence to report; "c", unit →
	// NoticeCall; "w", identifier, time, ID → head of a warning; "t", name → WarningTemplate.
	Notice     kv.Table = 0x90
	NoticeTime kv.Table = 0x91 // when it came, ID → nothing
	Arrival    kv.Table = 0xB3 // "a", ID → WarningArrival; its state, when it came, ID → nothing
	AlertEnded kv.Table = 0xFD // when it was cleared, ID → nothing; see apply/alert.go
	NoticeList kv.Table = 0x92 // ID, then see recipient_list.go

	Matter      kv.Table = 0x9A // see matter/store.go
	MatterEnded kv.Table = 0x9B // time of its end, ID
)

// A tag follows the octet of a table that holds several kinds of record. These tags are used in several places.
const (
	MemberSetTag       = "m" // in Edit
	MemberWaitTag      = "p" // in Edit
	OverlayTag         = "o" // in Edit
	EditRequestTag     = "r" // in Edit
	ImportTag          = "i" // in Import
	LineageTag         = "l" // in Lineage
	RivalReportTag     = "r" // in Lineage
	UnreportedTag      = "d" // in Notice
	OpenNoticeTag      = "o" // in Notice
	PhoneCodeTag       = "c" // in Phone
	PhoneInvitationTag = "i" // in Phone
	PhoneTag           = "p" // in Phone
	OpenRunTag         = "o" // in Plan
	PlanTag            = "p" // in Plan
	WaitingReportTag   = "w" // in Report
)
