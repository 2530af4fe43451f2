package queue

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Kind says why something needs a human.
type Kind string

// The kinds.
const (
	SOS         Kind = "sos"
	Plea        Kind = "plea"         // an unread text with words of distress
	Casualties  Kind = "casualties"   // a report of dead, missing, trapped or injured people that nobody has taken over
	Zone        Kind = "zone"         // people are in a danger zone
	Support     Kind = "support"      // a person has set the status "needs support"
	Order       Kind = "order"        // people have yet to confirm an order to evacuate
	HeldWarning Kind = "held_warning" // a received warning goes out only when a dispatcher has decided
	Signoff     Kind = "signoff"      // a warning or a response level waits for its signer, or was rejected
	Text        Kind = "text"         // any other unread text
	MissedCall  Kind = "missed_call"
	Overdue     Kind = "overdue"     // people haven't confirmed an order, a warning or a call list in time
	Unconfirmed Kind = "unconfirmed" // a warning or a call list has people to call, or people whom nothing reaches
	DarkSite    Kind = "dark_site"
	Report      Kind = "report"   // any other report that nobody has taken over
	Deadline    Kind = "deadline" // one of our own reports is due
	Standing    Kind = "standing" // an order asks nobody any more, and waits to be called off
)

// kinds lists them by urgency. Up to Support a life is known to be at risk.
var kinds = []Kind{
	SOS, Plea, Casualties, Zone, Support,
	Order, HeldWarning, Signoff, Text, MissedCall, Overdue, Unconfirmed, DarkSite, Report, Deadline, Standing,
}

func (k Kind) rank() int       { return slices.Index(kinds, k) }
func (k Kind) risksLife() bool { return k.rank() <= Support.rank() }

// The objects that a part can be.
const (
	AlertObject    = "alert"
	MessageObject  = "message"
	ReportObject   = "report"
	CallObject     = "call"
	OrderObject    = "order"
	NoticeObject   = "notice"
	IncidentObject = "incident"
	UnitObject     = "unit"
	SiteObject     = "site"
	ArrivalObject  = "arrival"
	SignoffObject  = "signoff"
)

// QueuePart is one thing that needs a human.
type QueuePart struct {
	// Kind is one of: sos, plea, casualties, zone, support, order, held_warning, signoff, text, missed_call,
	// overdue, unconfirmed, dark_site, report, deadline, standing.
	Kind Kind `json:"kind"`
	// Object is one of: alert, message, report, call, order, notice, incident, unit, site, arrival, signoff.
	Object   string         `json:"object"`
	Key      string         `json:"key"`                // the object's ID or number
	Since    state.Millis   `json:"since"`              // when it came to this site; for an alert, its first press
	Unit     fusion.Number  `json:"unit,omitempty"`     // the person or device that it is from
	Who      string         `json:"who,omitempty"`      // the name of that person, office or site
	Outside  bool           `json:"outside,omitempty"`  // it came by a public network
	Number   string         `json:"number,omitempty"`   // the number that an outside text came from
	Group    fusion.Number  `json:"group,omitempty"`    // the group of an SOS
	Incident fusion.ID      `json:"incident,omitzero"`  // the incident of a report or a deadline
	Words    string         `json:"words,omitempty"`    // its text or title
	Lat      *float64       `json:"lat,omitempty"`      // WGS 84 degrees
	Lon      *float64       `json:"lon,omitempty"`      // WGS 84 degrees
	Count    int            `json:"count,omitempty"`    // the texts in a message, or the people who are overdue or unconfirmed
	Total    int            `json:"total,omitempty"`    // all people on the list of an order or a notice
	Colour   warning.Colour `json:"colour,omitempty"`   // of a warning
	Step     string         `json:"step,omitempty"`     // of a deadline; one of: phone, written, unsigned, receipt
	Due      state.Millis   `json:"due,omitempty"`      // a deadline's time; an unsigned draft may have none
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	// Stage is how far it has climbed, as an alert's: 0 and 1 the desk, 2 the duty telephones, 3 and more the sites above.
	Stage   uint8  `json:"stage"`
	TakenBy string `json:"taken_by,omitempty"` // the user who has taken it, or the alert that carries it
	// Carrier marks an alert that the system has raised for other parts, here or at a site below.
	Carrier bool `json:"carrier,omitempty"`

	matter    fusion.ID   // parts of one matter are one item
	mark      fusion.ID   // its name in state.Carrying; zero if it never climbs
	site      fusion.Site // the site below that has sent a report
	carried   bool        // a carrier has had it
	carriedIn fusion.ID   // that carrier's matter
	unmarked  bool        // it was sent during an exercise, but counts as real
	summary   string      // what a carrier says of it, if that is more than Words
}

// matterOf derives a matter's ID. An exercise's matters are apart from real ones.
func matterOf(kind, name, exercise string) fusion.ID {
	return fusion.ID{}.Derive("matter\x00" + kind + "\x00" + name + "\x00" + exercise)
}

// ownMatter is the matter of a part that is gathered with no other.
func (p QueuePart) ownMatter() fusion.ID { return matterOf(p.Object, p.Key, p.Exercise) }

// personsMatter is the matter of the person whom a part is from.
func (p QueuePart) personsMatter() fusion.ID {
	switch {
	case p.Unit != 0 && p.Unit != state.DutyRoom(p.Unit):
		return matterOf("person", p.Unit.String(), p.Exercise)
	case p.Number != "":
		return matterOf("number", p.Number, p.Exercise)
	}
	return p.ownMatter()
}

// unreadMatter gathers the texts and missed calls of everybody who isn't known to be in danger.
func (p QueuePart) unreadMatter() fusion.ID { return matterOf("unread", "", p.Exercise) }

// isUnread reports whether a part is a text without words of distress, or a missed call.
func (p QueuePart) isUnread() bool { return (p.Kind == Text || p.Kind == MissedCall) && !p.Carrier }
