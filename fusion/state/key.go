package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// These are the tables of a site's state, except for those of the packages ledger and search. An octet is
// never reused for another kind of record. Each comment reads "parts of the key → value".
const (
	tCounters        kv.Table = 'C' // counters, a single record
	tSite            kv.Table = 's' // Site, a single record
	tGroup           kv.Table = 'g' // number → Group
	tUnit            kv.Table = 'u' // number → Unit
	tPosition        kv.Table = 'p' // number → Position
	tMember          kv.Table = 'M' // group, unit → Member
	tMembership      kv.Table = 'N' // unit, group → nothing
	tMemberCount     kv.Table = 'K' // group → number of members
	tUser            kv.Table = 'U' // name → User
	tUserSecret      kv.Table = 'S' // name → UserSecret
	tUserOfUnit      kv.Table = 'V' // unit, name → nothing
	tExtension       kv.Table = 'e' // unit → Extension
	tExtensionName   kv.Table = 'E' // SIP user name → unit
	tExtensionSecret kv.Table = 'F' // unit → ExtensionSecret
	tHandover        kv.Table = 'h' // position, time, ID → Handover
	tPatch           kv.Table = 'P' // ID → Patch
	tPatchOf         kv.Table = 'Q' // group → ID of its patch
	tMessage         kv.Table = 'm' // ID → Message
	tMessageTime     kv.Table = 't' // HLC, seq → ID
	tMessageSeq      kv.Table = 'i' // seq → ID
	tMailbox         kv.Table = 'n' // number of the sender or a recipient, HLC, seq → ID
	tUnsigned        kv.Table = 'o' // position or unit that still has to sign, seq → ID
	tLifetime        kv.Table = 'y' // when the lifetime ends, seq → ID
	tReceipt         kv.Table = 'r' // message, recipient → Receipt
	tAlert           kv.Table = 'a' // ID → Alert
	tAlertTime       kv.Table = 'A' // raised, ID → nothing
	tAlertOpen       kv.Table = 'O' // ID → nothing
	tBurst           kv.Table = 'b' // ID → Burst
	tBurstTime       kv.Table = 'B' // start, ID → nothing
	tBurstGroup      kv.Table = 'c' // group, start, ID → nothing
	tBurstTalker     kv.Table = 'k' // talker, start, ID → nothing
	tCall            kv.Table = 'l' // ID → CallRecord
	tCallTime        kv.Table = 'L' // start, ID → nothing
	tFile            kv.Table = 'f' // hash → storedFile
	tFileTime        kv.Table = 'G' // stored at, hash → nothing
	tFileRef         kv.Table = 'R' // hash, ID of the object that names it → nothing
	tAudit           kv.Table = 'z' // seq → Audit
	tEvent           kv.Table = 'v' // seq → storedEvent
	tNode            kv.Table = 'W' // ID → Node
	tToken           kv.Table = 'J' // hash → JoinToken
	tRecovery        kv.Table = 'I' // incarnation → Recovery
	tVersion         kv.Table = 'X' // VersionChange, a single record
	tPeer            kv.Table = 'w' // site → Peer
	tShare           kv.Table = 'Z' // group, site that shares it → nothing
	tCopy            kv.Table = 'j' // number from another site → copyOf
	tTold            kv.Table = 'q' // our number, site → told
	tCarriage        kv.Table = '9' // message, site → Carriage
	tAwait           kv.Table = '<' // hash → Content that isn't here yet
	tAwaitOf         kv.Table = '>' // hash, ID of the object that names it → nothing
	tFix             kv.Table = '%' // unit → Fix
	tRefused         kv.Table = '&' // ID of the refused command of this terminal → SendRefusal
	tHeard           kv.Table = '(' // site → when something last came from it
	tPlace           kv.Table = ')' // SitePlace, a single record
	tInvitation      kv.Table = '*' // hash → SiteInvitation
	// tEdit: edits and members of shared groups. See unsharedKey, overlayKey, requestKey and memberSetKey.
	tEdit           kv.Table = '+'
	tLost           kv.Table = '!' // site → Lost
	tLayer          kv.Table = '"' // ID → Layer
	tRollCall       kv.Table = ',' // start, ID → RollCall
	tConference     kv.Table = '{' // ID → Conference
	tConferenceTime kv.Table = '|' // start, ID → nothing
	tConferenceOf   kv.Table = '}' // group → ID of its conference
	tAttendee       kv.Table = '~' // conference, Person → Attendee
	tAttendees      kv.Table = '^' // conference → number of attendees
	tMinute         kv.Table = '_' // conference, time, ID → Minute
	tArrangement    kv.Table = '`' // user, name → Arrangement
	tContact        kv.Table = '/' // unit → Contact
	tSeen           kv.Table = ']' // unit → Seen
	tPicture        kv.Table = '?' // ID of the message that it asks for → PictureRequest
	tSituationLink  kv.Table = '[' // hash of its secret → SituationLink
	tEntry          kv.Table = '#' // ID → Entry
	tEntryTime      kv.Table = '$' // time, ID → nothing
	tIncident       kv.Table = '@' // ID → Incident
	tIncidentTime   kv.Table = ':' // opened, ID → nothing
	tIncidentOpen   kv.Table = ';' // ID → nothing
	tIncidentItem   kv.Table = '.' // incident, kind/key → IncidentItem
	tIncidentItems  kv.Table = '-' // incident → number of items
	tImport         kv.Table = ' ' // "i", ID → PeopleImport; "s", ID, row → AccountSheet
	// tPhone: "i", ID → PhoneInvitation; "c", hash of its code → ID; "p", ID → EnrolledPhone; "s", ID → hash;
	// "u", user/ID → nothing; "w", ID → PhoneSubscription. See also selfNamedKey and samePersonKey.
	tPhone        kv.Table = '\''
	tPlan         kv.Table = 0xB0 // plans, runs, steps and exercises: see the keys in plan*.go and exercise*.go
	tRunTime      kv.Table = 0xB1 // started, ID → nothing
	tExerciseTime kv.Table = 0xB2 // began, ID → nothing
	tDone         kv.Table = 'd'  // request ID → outcome
	tDoneTime     kv.Table = 'D'  // start of forgetAfter, request ID → nothing
)

// tZoneVisits: a danger zone's ID → ZoneVisits.
const tZoneVisits kv.Table = 0xA3

// The tables of partners.
const (
	tPartner    kv.Table = 0xA4 // ID → Partner
	tDisclosure kv.Table = 0xA5 // ID → Disclosure
)

// tReport holds incident reports. A tag follows it: "r", ID → Report; "i", incident, ID; "u", unit, time, ID;
// "t", sender, thread → incident; "w", sender, ID of a report that waits; "c", incident → ReportChain;
// "a", incident of an active chain; "n", year → last issue; "s" → ReportRules.
const tReport kv.Table = 0xA0

// tCheckup: see the keys in checkup.go.
const tCheckup kv.Table = 0xBB

// The tables that say who is called, and whether they can be.
const (
	tRoster kv.Table = 0xB6 // "r", name → DutyRoster; "a", ID → Absence; "v" → their revision; "c" → CallPolicy
	tReach  kv.Table = 0xBA // see the keys in reach.go
)

const (
	tSignoff  kv.Table = 0xBD // ID → Signoff
	tBulletin kv.Table = 0xBE // see the keys in bulletin*.go
)

// tLookup: see the keys in lookup.go.
const tLookup kv.Table = 0xDE

// The locations that this site passes on.
const (
	tFixFeed  kv.Table = 0xDA // serial → FeedEntry
	tFixRelay kv.Table = 0xDB // see the keys in fix_feed.go
)

// The tables that reviews read.
const (
	// tTimeline: "t", ID → Timeline; "m", timeline, ID → TimelineMark; "g", timeline, site → Gathering; "o", asker,
	// its timeline → OwedTimeline; "d", its end → Downtime; "c", timeline → its oldest copy's start; "e", site →
	// the time of an erasure there; "a", asker.
	// "p", alert → its list of AlertPress.
	tTimeline    kv.Table = 0xA7
	tOutage      kv.Table = 0xA8 // time → Outage
	tMessageCame kv.Table = 0xA9 // "m", a message's ID → when it came; "t", that time, ID → nothing; see lateKeys
)

// The tables of tracks.
const (
	// tTrack: "p", unit, tier, start of a step → storedPoint; "n", tier → number of points; "e", unit whose track
	// is being erased; "r" → TrackPolicy.
	tTrack     kv.Table = 0xA1
	tTrackTime kv.Table = 0xA2 // tier as a digit, time, unit → nothing
)

// tMumble: "d", ID → MumbleDevice; "u", user/ID → nothing;
// "s", hash of a secret → ID of a MumbleDevice, or of a partner's TAKDevice, which may have ended;
// "n" → how many have ended; "e", that count modulo maxEndedSecrets → hash of an ended one's secret.
const tMumble kv.Table = 0xED

// tTAK: ID → TAKDevice.
const tTAK kv.Table = 0xA6

// The tables of log-ins.
const (
	tLogin      kv.Table = 0xB7 // user → Login
	tHandOut    kv.Table = 0xB9 // number in the audit → Audit that is not checked yet
	tProgramKey kv.Table = 0xB8 // hash of its secret → ProgramKey
)

// tStreamKey: hash of its secret → StreamKey.
const tStreamKey kv.Table = 0xAA

// tBaseMap: ID → MapFile.
const tBaseMap kv.Table = 0xCE

// tUnreadText: seq of a message that waits for a dispatcher → ID.
const tUnreadText kv.Table = 0xC8

// tUnreadOf: writer, seq of a message in tUnreadText that has a verdict → ID.
const tUnreadOf kv.Table = 0xF4

// tListed: "u", unit of this site, when a notice that lists it came, ID → nothing; "s" → when this index began.
const tListed kv.Table = 0xF5

// tLeftOut: group → the numbers of those who couldn't become members.
const tLeftOut kv.Table = 0xD1

// tLimitedCA: the list of LimitedCA, a single record.
const tLimitedCA kv.Table = 0xF3

// tPersonStatus: unit → PersonStatus.
const tPersonStatus kv.Table = 0xEC

// tEmblem: Emblem, a single record.
const tEmblem kv.Table = 0xE8

// tUnopened: recipient, sender or 0 → UnopenedThread.
const tUnopened kv.Table = 0xCA

// tEndedGroup: number of a group that is gone → its last name.
const tEndedGroup kv.Table = 0xC9

// tRetired: number of a deleted unit.
const tRetired kv.Table = 0xDF

// tFormerMember: "m", group → urgentMessages; "g", group, seq, unit → FormerMember; "u", unit, seq, group → the same.
const tFormerMember kv.Table = 0xCB

// tMissed: message, site → Missed.
const tMissed kv.Table = 0xCD

// The indexes of orders, and of the messages that no chatter may bury.
const (
	tRollIndex     kv.Table = 0xF6 // see the keys in order_index.go, and untoldKey
	tStandingOrder kv.Table = 0xF7 // group or unit, start, ID → nothing
	tHeeded        kv.Table = 0xF8 // number of a recipient, HLC or later arrival, seq → ID
	tOrderDue      kv.Table = 0xF9 // when an order needs upkeep, ID → nothing
)

// tUnlisted: ended order → the members for whom its list had no room.
const tUnlisted kv.Table = 0xE0

// The tables of other sites' incarnations and releases.
const (
	tLineage kv.Table = 0xC6 // "l", site → Lineage; "r", site → RivalReport; "s", site, incarnation → last settled op
	// tRelease: "o" → our Release; "p", site, incarnation → Release; "u", site → Unshown; "m", site, ID of a long
	// message → nothing; "f" → flashRoute.
	tRelease kv.Table = 0xC7
)

// tCondition has the conditions and key contacts of this site and those below it: see condition.go and key_contacts.go.
const tCondition kv.Table = 0xDC

// The tables of the tree of sites.
const (
	tTree         kv.Table = 0xD2 // see the keys in tree.go
	tCircular     kv.Table = 0xD3 // see the keys in circular.go
	tCircularDue  kv.Table = 0xD4 // time, circular → nothing
	tCircularSent kv.Table = 0xD5 // time, ID of one of our circulars → sentCircular
	tWideShare    kv.Table = 0xD6 // group → the sites that share it, if tShare would need too many records
	tWideCarriage kv.Table = 0xD7 // message → wideCarriage
	tToldFar      kv.Table = 0xD8 // our unit → farUnit
)

// The tables of annotations.
const (
	// tAnnotation: "a", ID → storedAnnotation; "t", ID → annotationOwner; "c", site → next ID to send there;
	// "d", ID → an ended TAKDevice; "w", device → []ToldDrawing; "g", group → when it was first told of one;
	// "s", device → []TAKItem; "o" and "f" → annotationUsage of our own and of foreign ones.
	tAnnotation        kv.Table = 0xCF
	tAnnotationDeleted kv.Table = 0xD0 // when the deletion came, ID → nothing
)

// The tables of the duty room's queue.
const (
	tCarried    kv.Table = 0xFA // see alert_carrier.go
	tMissedCall kv.Table = 0xFB // start, ID → nothing; the calls that nobody has returned
	tAlertCopy  kv.Table = 0xFC // "s", ID → sentCopy; "k", site, ID → keptCopy
)

// tDivisionName: code → DivisionName.
const tDivisionName kv.Table = 0xB4

// The tables of notices.
const (
	// tNotice: "n", ID → Notice; "o", ID of an open one; "d", ID of one with evidence to report; "c", unit →
	// NoticeCall; "w", identifier, time, ID → head of a warning; "t", name → WarningTemplate.
	tNotice     kv.Table = 0x90
	tNoticeTime kv.Table = 0x91 // when it came, ID → nothing
	tArrival    kv.Table = 0xB3 // "a", ID → WarningArrival; its state, when it came, ID → nothing
	tAlertEnded kv.Table = 0xFD // when it was cleared, ID → nothing; see alert_view.go
	tNoticeList kv.Table = 0x92 // ID, then see recipient_list.go
)

// A tag follows the octet of a table that holds several kinds of record. These tags are used in several places.
const (
	memberSetTag       = "m" // in tEdit
	memberWaitTag      = "p" // in tEdit
	overlayTag         = "o" // in tEdit
	editRequestTag     = "r" // in tEdit
	importTag          = "i" // in tImport
	lineageTag         = "l" // in tLineage
	rivalReportTag     = "r" // in tLineage
	unreportedTag      = "d" // in tNotice
	openNoticeTag      = "o" // in tNotice
	phoneCodeTag       = "c" // in tPhone
	phoneInvitationTag = "i" // in tPhone
	phoneTag           = "p" // in tPhone
	openRunTag         = "o" // in tPlan
	planTag            = "p" // in tPlan
	waitingReportTag   = "w" // in tReport
)

// Arguments of kv.Scan, kv.Each and kv.Keys.
const (
	ascending  = false // in the order of the keys
	descending = true  // from the last key; in a time index, the newest first
	noLimit    = 0
)

func memberKey(group, unit fusion.Number) kv.Key      { return tMember.Of(group).Number(unit) }
func receiptKey(m fusion.ID, to fusion.Number) kv.Key { return tReceipt.OfID(m).Number(to) }
