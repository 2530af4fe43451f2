package op

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Type says what an op does at its destination. A number is never reused. A subject declares each type's
// payload next to the code that applies it.
type Type uint16

// The types.
const (
	GroupDefined Type = 1 // a group of the sender, with the sites that share it
	GroupGone    Type = 2 // the group was deleted, or is no longer shared with the destination
	UnitDefined  Type = 3 // a unit of the sender
	MessageSent  Type = 4 // a message (消息)
	ReceiptMade  Type = 5 // 回执: how far one message got with one recipient
	AlertChanged Type = 6 // an alert was raised, taken or closed
	BurstKept    Type = 7 // 话音段: a burst in a shared group was recorded
	BurstHeard   Type = 8 // how a site got another site's burst: live or late

	BurstSketched Type = 9 // a burst coded at a low rate, for sites that can't fetch its recording now

	MailSent    Type = 20 // a message from a home site to one of its field terminals
	SendRefused Type = 21 // the home site refused what its terminal sent, and why

	ReportBriefed  Type = 25 // the title and the numbers of an incident report, ahead of its text
	ReportSent     Type = 26 // a signed incident report, for the site above
	ReportAnswered Type = 27 // the report has arrived, or somebody has taken it over

	NoticeSent   Type = 60 // a warning for a site below; for a site above, a notice for which somebody is overdue
	EvidenceSent Type = 61 // how far a notice got with the people of the sender and the sites below it
	WarningsHeld Type = 62 // the warnings in force at a site whose way up has changed

	OverlapTold   Type = 180 // a warning's recipients whom a county and its township both have in their address books
	BookChanged   Type = 181 // a county's new and changed entries of a township's people
	BookCorrected Type = 182 // a person's telephone numbers, which their township has corrected
	BookOffered   Type = 183 // people whom a township has added, for its county's address book

	EvidenceReturned Type = 63 // a restored site's own recipients, from its parent
	GroupReturned    Type = 64 // a restored site's part of a shared group

	RivalsHeard       Type = 76 // the other incarnations of the destination that the sender hears
	IncarnationChosen Type = 77 // which incarnation of the sender its administrator has chosen
	ReleaseTold       Type = 78 // the sender's release and cluster version

	ConditionsTold Type = 105 // how the sender and the sites below it are, for a site above
	CallsCounted   Type = 106 // the open calls for help of the sender, for its parent behind a thin link
	BulletinSent   Type = 124 // the sender's own warnings and response levels, for its parent

	KeyContactsSent Type = 145 // the telephone numbers of the sender's duty room and key people, for its parent

	AlertClimbed Type = 10 // the sites that were asked to take an alert that nobody took

	AlertCopied Type = 137 // a quiet copy of an untaken alert for the parent, or its end
	CopyCalled  Type = 138 // asks the parent to take the alert of which it has a copy

	SiteDescribed      Type = 30 // the sender's name, code and parent site
	GroupRequested     Type = 31 // a change of a group that another site asks its home site for
	RequestAnswered    Type = 32 // the home site's answer
	UnitFixed          Type = 34 // a unit's location
	ConferenceOpened   Type = 50 // a conference in a shared group began
	ConferenceActed    Type = 51 // somebody acted in it, such as the chair
	ConferenceAttended Type = 52 // participants came or left at the sending site
	PicturesAsked      Type = 55 // a request for a still or a clip, which comes back as a message
	PicturesRefused    Type = 56 // why the request was refused
	MembersChanged     Type = 33 // units were added to a shared group, or removed again

	SharersEnrolled Type = 84 // which of the other sites that share a home site's groups the sender has enrolled
	SharersNamed    Type = 85 // the home site's answer: the names of the sites that aren't enrolled
	OrderChanged    Type = 86 // an order was given or has ended, or people have confirmed it
	MessageMissed   Type = 87 // the people at the sending site to whom it can't show an urgent message
	ExerciseTold    Type = 88 // to a field terminal: an exercise has begun or ended

	LookupAsked    Type = 110 // a search for people, for the sites below
	LookupAnswered Type = 111 // the people whom sites at or below the sender have found

	ClockAsked    Type = 130 // a site above wants to compare its clock with the destination's
	ClockTold     Type = 131 // the answer
	TimelineAsked Type = 132 // a site above wants the destination's timeline of a span
	TimelineSent  Type = 133 // the files that hold it
	PersonErased  Type = 187 // a person whom the copies of the sender's timeline must no longer show

	AnnotationChanged Type = 89 // an annotation (标绘) was drawn, changed or deleted
	AnnotationRefused Type = 90 // the sender has no room for an annotation

	ZoneSketched Type = 160 // a danger zone's outline or its end, short enough for a thin link

	TreeTold       Type = 91 // statements about the tree of sites, for a neighbour
	CircularPassed Type = 92 // a Parcel, for neighbours
	CircularAcked  Type = 93 // the sites at or below the sender that have some circulars

	CircularVouched  Type = 94 // a circular's op on the sender's word, since a thin link has no room for its signature
	VouchedReached   Type = 95 // the sites to which the sender has passed on such a message
	SignaturesSummed Type = 96 // who has signed a message, in place of their receipts

	MatterTold Type = 165 // who is handling a call for help, and how it has ended

	EnvelopePassed Type = 155 // a letter from a stick, which the sender can't read

	NetKeyTold Type = 170 // the key of the sender's broadcasts on a thin link

	FileSketched    Type = 175 // the small form of a photo or a voice note, for sites that can't fetch it now
	FileSketchAsked Type = 176 // a dispatcher wants that first

	UnitsDefined Type = 97 // several units of the sender
	NamesAsked   Type = 98 // a request for the destination's units in a group
	ReceiptsMade Type = 99 // several receipts for one message
)

// FastOnly reports whether the ledger marks ops of this type as being for fast links. The list is closed, since all
// nodes must store the same. A Claim decides about all other ops.
func (t Type) FastOnly() bool {
	return t == AnnotationChanged || t == AnnotationRefused || t == TreeTold || t == ConditionsTold || t == KeyContactsSent
}

// Limits of what another site may send.
const (
	MaxPayload  = 256 << 10 // octets of an op's payload
	MaxAudience = 64        // sites
	MaxText     = 128       // octets of By and Exercise
	MaxLetter   = MaxPayload + 8<<10
	// Ranges in a void or an acknowledgement. After an outage the urgent ops arrive first and leave many
	// gaps.
	MaxRanges = 16384
)

// Flags of an op.
type Flags uint8

// NoTime marks an op of a node without a trusted clock. Its timestamps must not be used for ordering.
const NoTime Flags = 1

// Sequence is the op's number at one destination.
type Sequence struct {
	_    struct{} `cbor:",toarray"`
	Site fusion.Site
	Seq  uint64 // counts from 1 without gaps, for each (origin, incarnation, site)
}

// Op is one change that other sites must get.
type Op struct {
	_           struct{}  `cbor:",toarray"`
	ID          fusion.ID // the request ID under which it was first accepted
	Origin      fusion.Site
	Incarnation uint64 // the origin's
	HLC         uint64 // the origin's hybrid logical clock
	At          int64  // the origin's wall clock, ms since 1970 UTC
	Type        Type
	Version     uint8  // version of the payload's format
	Precedence  uint8  // a fusion.Precedence
	Lifetime    uint32 // seconds; 0: no limit
	Audience    []Sequence
	Exercise    string // the exercise (演练) that it belongs to; empty: none
	By          string // the user who caused it
	Flags       Flags
	Payload     []byte
}

// Level returns the op's precedence.
func (o *Op) Level() fusion.Precedence { return fusion.Precedence(o.Precedence) }

// Ends returns when the op's lifetime is over by its writer's clock, in ms since 1970 UTC, or 0 if it has no limit.
func (o *Op) Ends() int64 {
	if o.Lifetime == 0 {
		return 0
	}
	return o.At + int64(o.Lifetime)*1000
}

// EndsHere is Ends, but counts from the op's arrival (came) if that is later: the writer's clock may be slow.
func (o *Op) EndsHere(came int64) int64 {
	if o.Lifetime == 0 {
		return 0
	}
	return o.Ends() + max(came-o.At, 0)
}

// SequenceAt returns the op's number at a site, or 0 if the op isn't for that site.
func (o *Op) SequenceAt(s fusion.Site) uint64 {
	for _, p := range o.Audience {
		if p.Site == s {
			return p.Seq
		}
	}
	return 0
}

func (o *Op) check() error {
	if err := checkSites(o.Origin); err != nil {
		return err
	}
	switch {
	case o.ID.IsZero() || o.Type == 0:
		return refuse(ErrMalformed, "an op without ID or type")
	case !o.Level().Valid():
		return refuse(ErrMalformed, "precedence %d", o.Precedence)
	case len(o.Payload) > MaxPayload || len(o.By) > MaxText || len(o.Exercise) > MaxText:
		return refuse(ErrTooLarge, "an op with a payload of %d octets", len(o.Payload))
	case len(o.Audience) == 0 || len(o.Audience) > MaxAudience:
		return refuse(ErrMalformed, "an audience of %d sites", len(o.Audience))
	}
	for i, p := range o.Audience {
		if err := checkSites(p.Site); err != nil {
			return err
		}
		outOfOrder := i > 0 && p.Site <= o.Audience[i-1].Site
		if p.Seq == 0 || outOfOrder || p.Site == o.Origin {
			return refuse(ErrMalformed, "the audience is not a list of other sites in order, each with a number")
		}
	}
	return nil
}

// Reason says why a number was given up.
type Reason uint8

// The reasons.
const (
	Expired    Reason = 1 // its lifetime was over before it was acknowledged
	Evicted    Reason = 2 // the origin's store was full
	Superseded Reason = 3 // a later op replaces it
)

// Void tells a destination that some numbers will never come.
type Void struct {
	_           struct{} `cbor:",toarray"`
	Origin      fusion.Site
	Incarnation uint64
	Dest        fusion.Site
	Numbers     Ranges
}

func (v *Void) check() error {
	if len(v.Numbers) == 0 || v.Dest == v.Origin {
		return refuse(ErrMalformed, "a void of nothing")
	}
	if err := checkSites(v.Origin, v.Dest); err != nil {
		return err
	}
	return v.Numbers.check()
}

// Ack tells an origin which of its numbers are in the destination's record.
type Ack struct {
	_             struct{}    `cbor:",toarray"`
	By            fusion.Site // the destination
	Origin        fusion.Site
	Incarnation   uint64 // the origin's; 0: the destination has nothing from any incarnation
	Numbers       Ranges // all numbers in the record
	ByIncarnation uint64 // the destination's. A new one may have lost what an earlier one acknowledged
}

// LastRanges is how many of its last ranges an acknowledgement always names. On a thin link it may skip earlier ones.
const LastRanges = 5

// Lacks returns those of the numbers that the destination certainly didn't have when it wrote the acknowledgement.
// Numbers before the last LastRanges ranges are left out, since a thin link may have skipped their ranges.
func (a *Ack) Lacks(numbers Ranges) Ranges {
	if n := len(a.Numbers); n > LastRanges {
		numbers = numbers.Minus(Span(1, a.Numbers[n-LastRanges].Low))
	}
	return numbers.Minus(a.Numbers)
}

func (a *Ack) check() error {
	if a.By == a.Origin {
		return refuse(ErrMalformed, "an acknowledgement of nothing")
	}
	if err := checkSites(a.By, a.Origin); err != nil {
		return err
	}
	return a.Numbers.check()
}

func checkSites(sites ...fusion.Site) error {
	for _, s := range sites {
		if !s.Valid() {
			return refuse(ErrMalformed, "no site %d", s)
		}
	}
	return nil
}

// Reasons for refusing a letter. Errors wrap one of these.
var (
	ErrMalformed = fusion.E(fusion.BadRequest, "letter_malformed", "not a letter between sites")
	ErrTooLarge  = fusion.E(fusion.BadRequest, "letter_too_large", "more than is taken")
	ErrForged    = fusion.E(fusion.NotAllowed, "letter_forged", "the signature is not that of the site that it names")
	ErrVoucher   = fusion.E(fusion.NotAllowed, "letter_voucher", "a site that may not vouch for the one that it names")
	ErrAlgorithm = fusion.E(fusion.BadRequest, "letter_algorithm", "a signature of an algorithm that is not known here")
)

func refuse(sentinel *fusion.Error, format string, args ...any) error {
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), sentinel)
}

// MarshalPayload encodes an op's payload.
func MarshalPayload(v any) ([]byte, error) { return command.Marshal(v) }
