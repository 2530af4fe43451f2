package command

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

// Command is one change of the record.
type Command struct {
	Version uint8     `cbor:"1,keyasint"`
	Type    Type      `cbor:"2,keyasint"`
	ID      fusion.ID `cbor:"3,keyasint"`           // request ID: the command is applied once
	HLC     uint64    `cbor:"4,keyasint"`           // the proposer's hybrid logical clock
	At      int64     `cbor:"5,keyasint"`           // the proposer's wall clock, milliseconds UTC
	By      string    `cbor:"6,keyasint"`           // the user on whose behalf it is, or "system"
	From    string    `cbor:"7,keyasint,omitempty"` // where the request came from, for the audit
	Flags   Flags     `cbor:"8,keyasint,omitempty"`
	Payload []byte    `cbor:"9,keyasint"` // CBOR of the payload, see Type
	// Verdicts say whether the payload's texts need a human, since cluster version 11.
	Verdicts []Verdict `cbor:"10,keyasint,omitempty"`
	// Jumps are the recent steps of the proposer's wall clock, since cluster version 12.
	Jumps clock.Jumps `cbor:"11,keyasint,omitempty"`
}

// Verdict is what the proposing node has made of a text: see apply.WithVerdicts.
type Verdict struct {
	Text    fusion.ID `cbor:"1,keyasint"` // the ID of the command or op that brings the text
	Verdict string    `cbor:"2,keyasint"`
}

// Version is the format version of the envelope.
const Version = 1

// Type says what a command does. Numbers are never reused.
type Type uint16

// Flags of a command.
type Flags uint8

const (
	// Skippable marks a command that a node may skip if it doesn't know the type.
	Skippable Flags = 1
	// HandedIn marks a command that a node without a quorum has carried out alone, and proposes late.
	HandedIn Flags = 2
)

// The types by subject, with their payloads.
const (
	GroupSet        Type = 1  // state.Group
	GroupDelete     Type = 2  // state.NumberKey
	MemberSet       Type = 3  // state.Member
	MemberDelete    Type = 4  // state.Member (group and unit)
	UnitSet         Type = 5  // state.Unit
	UnitDelete      Type = 6  // state.NumberKey
	UserSet         Type = 7  // state.UserChange
	UserDelete      Type = 8  // state.NameKey
	UserSecretSet   Type = 9  // state.UserSecretChange
	UserEndSessions Type = 10 // state.NameKey: raises the user's epoch
	ExtensionSet    Type = 11 // state.ExtensionChange
	ExtensionDelete Type = 12 // state.NumberKey
	PositionSet     Type = 13 // state.Position
	PositionDelete  Type = 14 // state.NumberKey
	PositionTake    Type = 15 // state.HandoverChange: take, leave or hand over a position
	PatchSet        Type = 16 // state.Patch
	PatchPart       Type = 17 // state.IDKey

	MembersMove Type = 540 // state.MembersMove
	EmblemSet   Type = 541 // state.Emblem
	NamesAsk    Type = 542 // state.NumberKey: a group, of whose members far sites are to send the names

	TreeState Type = 550 // state.TreeStatements
	ReachSet  Type = 551 // state.Reach
	PeerMeet  Type = 552 // state.Meeting

	MessagePost   Type = 30 // state.Message
	ReceiptAdd    Type = 31 // state.ReceiptChange
	AlertRaise    Type = 32 // state.Alert
	AlertAck      Type = 33 // state.AlertChange
	AlertClear    Type = 34 // state.AlertChange
	AlertEscalate Type = 35 // state.AlertChange
	BurstIndex    Type = 36 // state.Burst
	CallLog       Type = 37 // state.CallRecord
	FileStored    Type = 38 // state.Attachment: its content is synced on a majority
	ObjectKeep    Type = 39 // state.KeepChange: retention doesn't delete a message or burst

	AuditAdd     Type = 50 // state.Audit without Seq, Prev, Hash
	Expire       Type = 51 // state.ExpireChange: retention and lifetimes
	EventsTrim   Type = 52 // state.SeqKey: delete events up to this one
	SiteSet      Type = 53 // state.Site
	NodeSet      Type = 54 // state.Node: its role in Raft's configuration
	NodeWish     Type = 55 // state.NodeWishChange
	TokenAdd     Type = 56 // state.JoinToken
	TokenUse     Type = 57 // state.TokenUse
	SiteRecover  Type = 58 // state.Recovery: begins a new incarnation with one node
	VersionRaise Type = 59 // state.VersionChange: every node knows the commands up to this cluster version
	Batch        Type = 60 // state.BatchChange: several commands as one, all or nothing
	NodeAnnounce Type = 61 // state.NodeAddresses: where clients reach a node

	PeerSet        Type = 70 // state.Peer: enrol or change another site
	PeerCut        Type = 71 // state.PeerKey: accept nothing more from another site, and keep nothing for it
	GroupShare     Type = 72 // state.GroupSharing: the sites that share one of our groups
	RelayTake      Type = 73 // state.RelayTaking: verified letters from other sites
	RelayForwarded Type = 74 // state.RelayForwarding: forwarded letters that the next site has

	ContentHere Type = 115 // state.ContentKey: another site's file has arrived, and is synced on a majority
	ContentAt   Type = 116 // state.ContentProgress: how much of such files has arrived
	ContentGone Type = 117 // state.ContentKey: its site no longer has the file

	SitePlaceSet     Type = 140 // state.SitePlace: code of this site's division, and its parent site
	SiteInvite       Type = 141 // state.SiteInvitation: a token with which another site enrols
	SiteEnrol        Type = 142 // state.SiteEnrolling: that site presents the token
	EditAnswer       Type = 143 // state.RequestAnswer: answer to another site's edit of our group
	FixSet           Type = 145 // state.Fix: position of a unit
	SiteAdopt        Type = 146 // state.PeerKey: that site may be a child of this one
	SiteLost         Type = 160 // state.Lost: a person reports another site lost
	SiteFound        Type = 161 // state.PeerKey: it was heard again, or the report is withdrawn
	LayerAdd         Type = 162 // state.Layer: a map drawing
	LayerDrop        Type = 163 // state.IDKey
	RollCallSet      Type = 170 // state.RollCall: progress of a roll-call, or of an order to evacuate
	BurstSketch      Type = 185 // state.Sketch: low-rate copy of a burst for another site
	ConferenceOpen   Type = 190 // state.ConferenceOpening
	ConferenceAct    Type = 191 // state.ConferenceActing: an action in a conference
	ArrangementSet   Type = 180 // state.Arrangement: something a user has set up on the console
	PositionGroups   Type = 181 // state.PositionGroups: the groups that belong to a position
	ConferenceAttend Type = 192 // state.Attendance: who came to a conference or left
	PictureAsk       Type = 195 // state.PictureRequest: ask for a still or clip of a source
	PictureReply     Type = 196 // state.PictureReply: the pictures, or a refusal
	EditEnd          Type = 144 // state.OverlayEnd: withdraw or remove an edit of another site's group

	EntryAdd         Type = 210 // state.Entry: a line of the duty log
	IncidentOpen     Type = 211 // state.IncidentOpening
	IncidentSet      Type = 212 // state.IncidentChange: details, close, reopen
	IncidentFile     Type = 213 // state.IncidentItem: add an object to an incident
	IncidentUnfile   Type = 214 // state.IncidentItem: remove an object from an incident
	PositionIncident Type = 215 // state.PositionIncidentChange: the incident that a position works on

	NoticeAnswer Type = 740 // state.Answering
	DivisionName Type = 741 // state.DivisionNaming
	OverlapTell  Type = 742 // state.Overlap
	NoticeLeave  Type = 743 // state.Leaving

	NoticeAdd    Type = 300 // state.Notice: a warning or a call list
	NoticeEnd    Type = 301 // state.NoticeEnding
	NoticeList   Type = 302 // state.NoticeListing: some of its recipients
	NoticeFind   Type = 303 // state.Findings: evidence, and outcomes of attempts
	NoticeClaim  Type = 304 // state.Claims: a node reserves texts or calls
	NoticeOutlet Type = 305 // state.OutletStep
	NoticeReport Type = 306 // state.IDKey: send a notice's evidence to the sites above
	TemplateSet  Type = 307 // state.WarningTemplate

	ArrivalAdd     Type = 730 // state.WarningArrival: a received warning that is set aside
	ArrivalRelease Type = 731 // state.ArrivalRelease
	ArrivalClose   Type = 732 // state.ArrivalClosing

	SituationLinkAdd    Type = 230 // state.SituationLink
	SituationLinkRevoke Type = 231 // state.IDKey
	ContactSet          Type = 240 // state.Contact: telephone numbers and duty of a person
	UnitsSeen           Type = 241 // state.UnitsSeen: when units were last online

	LookupBegin Type = 570 // state.LookupText: search the address books of the sites below
	LookupAdopt Type = 571 // state.LookupUnit: make a found person's unit known here

	PhoneInvite    Type = 260 // state.PhoneInviting: a code with which phones enrol
	PhoneInviteEnd Type = 261 // state.IDKey
	PhoneEnrol     Type = 262 // state.PhoneEnrolling
	PhoneRevoke    Type = 263 // state.IDKey
	OwnerRevoke    Type = 975 // state.IDKey: a team's phone, whose owner leaves the site
	PersonVet      Type = 610 // state.Vetting: a dispatcher's decision on a self-named person
	PeopleMerge    Type = 611 // state.PeopleMerge
	PhonePush      Type = 264 // state.PhoneSubscription: where a phone gets push messages

	ReportDraft   Type = 340 // state.ReportDrafting: begin or change this site's next incident report
	ReportDiscard Type = 341 // state.IDKey of a draft
	ReportSign    Type = 342 // state.ReportSigning: sign a draft and send it to the site above
	ReportGive    Type = 343 // state.FieldReport: a unit reports to its site
	ReportAttach  Type = 344 // state.ReportPhotos
	ReportReceive Type = 345 // state.ReportReceiving: take a report over
	ReportPhone   Type = 346 // state.ReportNote: who was told by telephone
	ReportWaive   Type = 347 // state.ReportNote: why an incident needs no report
	ReportMerge   Type = 348 // state.ReportMerging
	ReportTimes   Type = 349 // state.ReportTiming: start or end regular reports
	ReportRules   Type = 350 // state.ReportRules
	ReportClock   Type = 351 // state.ClockJump: running deadlines keep the time that is left

	PlanSet       Type = 420 // state.PlanChange
	PlanDelete    Type = 421 // state.IDKey
	PlanStart     Type = 422 // state.RunChange
	RunLevel      Type = 423 // state.RunChange: raise, lower or end
	StepAdd       Type = 424 // state.StepChange: a new step, or a repetition
	StepSkip      Type = 425 // state.StepChange
	StepProgress  Type = 426 // state.StepChange: the runner begins a step, or has done it
	StepAnswer    Type = 427 // state.StepChange: somebody has done a task
	ExerciseBegin Type = 428 // state.ExerciseBeginning
	ExerciseEnd   Type = 429 // state.IDKey
	InjectPlay    Type = 430 // state.InjectChange
	AlertReal     Type = 450 // state.IDKey: an alert with an exercise's mark is real
	AlertPlay     Type = 451 // state.AlertChange: an alert is only play in the present exercise

	CheckupBegin   Type = 680 // state.CheckupStart
	CheckupReport  Type = 681 // state.CheckupReport
	CheckupStop    Type = 682 // state.CheckupStop
	CheckupConfirm Type = 683 // state.CheckupConfirmation

	RosterSet       Type = 750 // state.DutyRoster
	RosterMove      Type = 751 // state.RosterMove
	AbsenceAdd      Type = 752 // state.Absence
	AbsenceDelete   Type = 753 // state.IDKey
	CallPolicySet   Type = 754 // state.CallPolicy
	ReachAsk        Type = 755 // state.ReachRequest
	ReachReport     Type = 756 // state.ReachTest
	ReachStop       Type = 757 // state.ReachStop
	SignoffAsk      Type = 760 // state.Signoff
	SignoffSign     Type = 761 // state.SignoffDecision
	SignoffReject   Type = 762 // state.SignoffDecision
	SignoffOverride Type = 763 // state.SignoffDecision: a dispatcher goes ahead
	SignoffWithdraw Type = 764 // state.SignoffDecision
	BulletinSend    Type = 765 // state.Bulletin

	TimelineSet      Type = 820 // state.Timeline
	TimelineDrop     Type = 821 // state.IDKey
	TimelineMarkAdd  Type = 822 // state.TimelineMark
	TimelineMarkDrop Type = 823 // state.TimelineMark: only its IDs
	TimelineGather   Type = 824 // state.GatherRequest
	TimelineAnswer   Type = 825 // state.TimelineAnswer
	DowntimeAdd      Type = 826 // state.Downtime
	OutageNote       Type = 827 // state.Condition
	TimelineClockSet Type = 828 // state.ClockCorrection

	ThinMove Type = 829 // state.ThinMove

	ZoneVisitsSet Type = 775 // state.ZoneVisits

	PartnerAdd         Type = 780 // state.Partner
	PartnerRemove      Type = 781 // state.IDKey
	PartnerBind        Type = 782 // state.PartnerBinding
	PartnerRefuse      Type = 783 // state.PartnerRefusal
	DisclosureAsk      Type = 784 // state.Disclosure
	DisclosureApprove  Type = 785 // state.DisclosureApproval
	DisclosureWithdraw Type = 786 // state.IDKey
	PartnerMove        Type = 787 // state.PartnerAddresses

	LoginRefused     Type = 660 // state.LoginRefusal: a wrong password or code
	LoginUnlock      Type = 661 // state.NameKey: forgets the refusals
	AdminApprove     Type = 662 // state.Approval
	ConsentSet       Type = 663 // state.Consent of the command's author
	ProgramKeyAdd    Type = 664 // state.ProgramKey
	ProgramKeyRevoke Type = 665 // state.IDKey
	PersonErase      Type = 666 // state.NumberKey
	EventsErase      Type = 667 // state.EventErasure
	HandOutCheck     Type = 668 // state.HandOutCheck

	MumbleAdd    Type = 600 // state.MumbleDevice
	MumbleRevoke Type = 601 // state.IDKey
	MumbleEnter  Type = 602 // state.MumbleChannel

	TAKAdd    Type = 800 // state.TAKDevice
	TAKRevoke Type = 801 // state.IDKey
	TAKDraw   Type = 802 // state.TAKDrawing
	TAKTell   Type = 803 // state.ToldDrawing
	TAKShow   Type = 804 // state.TAKItemsChange

	RadioStun       Type = 950 // state.Stun
	EquipmentSet    Type = 951 // state.Equipment
	EquipmentRemove Type = 952 // state.IDKey

	JoinCodeRevoke   Type = 960 // state.IDKey
	GroupShareChange Type = 961 // state.SharingChange
	BookTell         Type = 962 // state.BookChange: at a county, for a township
	BookGive         Type = 963 // state.BookChange: at a new township, from its county
	BookTake         Type = 964 // state.BookLink
	BookCorrect      Type = 965 // state.BookCorrection
	BookOffer        Type = 966 // state.BookChange: at a township, for its county
	BookSettle       Type = 967 // state.BookChange: at a county, the offers that it has entered
	NumbersRetire    Type = 970 // state.Retiring

	StreamKeyAdd    Type = 865 // state.StreamKey
	StreamKeyRevoke Type = 866 // state.IDKey

	OrderCallOff Type = 835 // state.OrderCallOff
	OrderConfirm Type = 836 // state.OrderConfirmation

	BaseMapAdd  Type = 481 // state.MapFile
	BaseMapSet  Type = 482 // state.MapChange
	BaseMapDrop Type = 483 // state.IDKey

	PeerHeard  Type = 460 // state.IncarnationHearing
	PeerFollow Type = 461 // state.IncarnationChoice
	ReleaseSet Type = 462 // state.ReleaseName
	GapSettle  Type = 480 // state.PeerKey

	ConditionReport Type = 565 // state.ConditionReport
	KeyContactsSend Type = 860 // state.KeyContacts
	NetKeyAdd       Type = 940 // state.NetKey
	TrackPolicySet  Type = 770 // state.TrackPolicy
	FixesTake       Type = 560 // state.FixNews: locations from other sites, and who looks at them

	FileSketch    Type = 945 // state.FileSketch
	FileSketchAsk Type = 946 // state.ContentKey

	EnvelopePass Type = 895 // state.EnvelopePassing

	AlertCarry  Type = 845 // state.Carrying: raise an alert for something that no dispatcher came for
	CarriedTidy Type = 846 // state.CarriedTidying
	CopyWake    Type = 847 // state.IDKey: an alert of a site below, of which this site keeps a hidden ("quiet") copy

	MatterTake Type = 920 // matter.Deed
	MatterPass Type = 921 // matter.Deed
	MatterEnd  Type = 922 // matter.Deed
	MatterSafe Type = 923 // matter.Deed

	LimitedCAAdd    Type = 630 // state.LimitedCA
	PersonStatusSet Type = 620 // state.PersonStatus
	SupportHandle   Type = 621 // state.SupportHandling

	AnnotationSet    Type = 485 // state.AnnotationChange
	AnnotationDelete Type = 486 // state.IDKey

	PeopleImport  Type = 250 // state.ImportStep: progress of an import of people
	SheetsPrinted Type = 251 // state.SheetsPrinted
)
