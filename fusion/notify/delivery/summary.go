package delivery

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// State is how far something has come with one person or site.
type State string

// The states, the worst first.
const (
	Unreachable State = "unreachable"
	Waiting     State = "waiting" // it hasn't left yet
	Sent        State = "sent"    // the other end hasn't said that it has it
	Delivered   State = "delivered"
	Confirmed   State = "confirmed"
)

// Reason says why a person or a site isn't reached.
type Reason string

// The reasons for people.
const (
	Offline       Reason = "offline"        // the person's page isn't connected
	OnlyMobile    Reason = "only_mobile"    // there is only a number in the address book
	OnlyTelephone Reason = "only_telephone" // an extension shows no text
	OnlyRadio     Reason = "only_radio"     // a radio or a satellite handset, which hasn't confirmed anything
	OnlyText      Reason = "only_text"      // such a device has the text, but takes no attachments
	NoDevice      Reason = "no_device"
	Vacant        Reason = "vacant" // nobody sits at the position
	Revoked       Reason = "revoked"
	Deleted       Reason = "deleted"       // the number is gone; for a group, its members are no longer known
	NoMembers     Reason = "no_members"    // nobody else is in the group
	NoAnswer      Reason = "no_answer"     // texts or calls were tried in vain
	NoReceipt     Reason = "no_receipt"    // another site's person hasn't answered
	NotOpened     Reason = "not_opened"    // the page is connected, and hasn't reported an urgent message
	NoReport      Reason = "no_report"     // a text has left, and no delivery report has come
	OtherSite     Reason = "other_site"    // only the person's own site can text and call
	AtPartner     Reason = "at_partner"    // a partner sends no receipts
	PartnerAway   Reason = "partner_away"  // a partner's page or device isn't connected now
	NotShared     Reason = "not_shared"    // the person's site doesn't have the group
	NotWarned     Reason = "not_warned"    // the warning's own list says why
	Missing       Reason = "missing"       // a plan's step couldn't find or use what it names
	NotPublished  Reason = "not_published" // an outlet or a group hasn't taken a warning
)

// The reasons for sites. Expired is one for people too.
const (
	LinkDown     Reason = "link_down"    // it goes when the link is back
	NeedsFast    Reason = "needs_fast"   // the thin link that is left doesn't take it
	NotEnrolled  Reason = "not_enrolled" // the site shares the group, but nothing is sent to it
	CutOut       Reason = "cut_out"      // the site was cut out of the tree, and has no new server
	Orphaned     Reason = "orphaned"     // a site above it was cut out; it goes when the site has a new parent
	NewServer    Reason = "new_server"   // only the site's former server got it
	NotSent      Reason = "not_sent"     // the site didn't share the group yet, or the message wasn't written
	Expired      Reason = "expired"
	NotSigned    Reason = "not_signed" // the group has no members, and nobody at that site has signed
	StoreFull    Reason = "store_full"
	RefusedThere Reason = "refused"       // the site no longer has the recipient or the group
	PatchedThere Reason = "patched_there" // the site's partners, or people in a group patched there, haven't confirmed
	OldRelease   Reason = "old_release"   // the site has it, but its release may not show it
	EndedThere   Reason = "ended_there"   // the site has stopped, cancelled or replaced a warning that is in force
)

// Advice says what the sender can do instead.
type Advice string

// The kinds of advice.
const (
	Call          Advice = "call"
	UseRadio      Advice = "radio"
	InPerson      Advice = "in_person"
	CallSite      Advice = "call_site"
	ReportByPhone Advice = "report_by_phone"
	CheckPlan     Advice = "check_plan"
	SeeWarning    Advice = "see_warning"
)

func (r Reason) advice() Advice {
	switch r {
	case Offline, OnlyMobile, OnlyTelephone, Vacant, Expired, NoReport, NotOpened, AtPartner, PartnerAway:
		return Call
	case OnlyRadio, OnlyText:
		return UseRadio
	case NoReceipt, OtherSite, NotShared:
		return CallSite
	case Missing:
		return CheckPlan
	case NotPublished:
		return SeeWarning
	}
	return InPerson
}

// Counts counts each person or site once.
type Counts struct {
	Unreachable int `json:"unreachable,omitempty"` // nothing reaches them
	Waiting     int `json:"waiting,omitempty"`     // it hasn't left for them yet
	Sent        int `json:"sent,omitempty"`        // it has left
	Delivered   int `json:"delivered,omitempty"`   // it has arrived
	Confirmed   int `json:"confirmed,omitempty"`   // they have confirmed it
}

func (t *Counts) add(s State, n int) {
	switch s {
	case Unreachable:
		t.Unreachable += n
	case Waiting:
		t.Waiting += n
	case Sent:
		t.Sent += n
	case Delivered:
		t.Delivered += n
	case Confirmed:
		t.Confirmed += n
	}
}

// Meant is the sum of all states.
func (t Counts) Meant() int { return t.Unreachable + t.Waiting + t.Sent + t.Delivered + t.Confirmed }

// Unreached is a site, or a person or position, that was meant and isn't reached.
type Unreached struct {
	Site      fusion.Site   `json:"site,omitempty"`      // the site, or the person's
	Unit      fusion.Number `json:"unit,omitempty"`      // the person or the position
	Name      string        `json:"name"`                // empty if it isn't known here
	Reason    Reason        `json:"reason"`              // why it isn't reached
	Advice    Advice        `json:"advice"`              // what a dispatcher can do
	People    int           `json:"people,omitempty"`    // of a site: they are counted, but not named
	Telephone string        `json:"telephone,omitempty"` // the person's first number in the address book

	Obstacle state.Obstacle `json:"obstacle,omitempty"` // for NotWarned: what the warning's own list says
}

// Summary is how far one thing has come with everybody who was meant.
type Summary struct {
	ID    fusion.ID `json:"id"`             // of the message, the order or the report
	Step  int       `json:"step,omitempty"` // for a plan's step; ID is then the run's
	State State     `json:"state"`          // the worst of all people and sites
	// NeedsConfirmation says that a delivery alone isn't enough.
	NeedsConfirmation bool         `json:"needs_confirmation,omitempty"`
	Done              bool         `json:"done"`            // all receipts have come; only then may it be shown in green
	People            Counts       `json:"people"`          // counts the people who were meant
	Sites             Counts       `json:"sites"`           // counts the sites that were meant
	Totals            state.Totals `json:"totals,omitzero"` // the same people as two figures, which every page shows
	Unreached         []Unreached  `json:"unreached"`       // sites first
	More              int          `json:"more,omitempty"`  // entries that Unreached leaves out
	// Awaited names the sites behind thin links whose receipts, or whose people's, are still to come.
	Awaited []Awaited `json:"awaited,omitempty"`
	// Unconfirmed are the people and positions whose confirmation is awaited, up to 2000.
	Unconfirmed []fusion.Number `json:"unconfirmed,omitempty"`
	// SignalOnly names those who have confirmed an order's signal by a key, and given no receipt for its text.
	SignalOnly []string `json:"signal_only,omitempty"`
	// Ended says that a step's warning was lifted or has expired, so nobody needs to pass it on.
	Ended state.NoticeEnd `json:"ended,omitempty"`
	// Trouble says why a step needs a dispatcher. Only the list of a run's steps has it.
	Trouble Trouble `json:"trouble,omitempty"`
}

// conclude sets Totals, State and Done. A site never confirms for its people, so its arrival is all that counts.
func (s *Summary) conclude() {
	s.Totals = state.Totals{Meant: s.People.Meant(), Confirmed: s.People.Confirmed}
	switch people, sites := s.People, s.Sites; {
	case len(s.Unreached)+s.More+people.Unreachable+sites.Unreachable > 0:
		s.State = Unreachable
	case people.Waiting+sites.Waiting > 0:
		s.State = Waiting
	case people.Sent+sites.Sent > 0 || people.Meant()+sites.Meant() == 0:
		s.State = Sent
	case people.Delivered > 0 || (people.Confirmed == 0 && sites.Delivered > 0):
		s.State = Delivered
	default:
		s.State = Confirmed
	}
	s.Done = s.State == Confirmed || (s.State == Delivered && !s.NeedsConfirmation)
}
