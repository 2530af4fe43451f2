package queue

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The objects that a part can be.
const (
	AlertObject    = string(matter.AlertObject)
	MessageObject  = string(matter.MessageObject)
	ReportObject   = string(matter.ReportObject)
	CallObject     = string(matter.CallObject)
	UnitObject     = string(matter.UnitObject)
	OrderObject    = "order"
	NoticeObject   = "notice"
	IncidentObject = "incident"
	SiteObject     = "site"
	ArrivalObject  = "arrival"
	SignoffObject  = "signoff"
	StepObject     = "step"
	SentObject     = "sent_report"
)

// QueuePart is one thing that needs a human, or that has come in a matter which is still open.
type QueuePart struct {
	Kind Kind `json:"kind"` // why it needs a human
	// Object is one of: alert, message, report, call, unit, burst, order, notice, incident, site, arrival, signoff, step, sent_report.
	Object   string         `json:"object"`
	Key      string         `json:"key"`                // the object's ID or number
	Since    state.Millis   `json:"since"`              // when it came to this site; for an alert, its first press
	Unit     fusion.Number  `json:"unit,omitempty"`     // the person or device that it is from
	Who      string         `json:"who,omitempty"`      // the name of that person, office or site; or the sites that lack a call-off, a notice or our report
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

	ToCall      int `json:"to_call,omitempty"`     // the people of a notice who are still to be called
	Unreachable int `json:"unreachable,omitempty"` // those whom nothing reaches
	Outlets     int `json:"outlets,omitempty"`     // its outlets that have failed

	Matter fusion.ID `json:"matter,omitzero"`  // the stored matter that it belongs to
	News   int       `json:"news,omitempty"`   // that matter's count of news
	Unread bool      `json:"unread,omitempty"` // it belongs to a matter, and no dispatcher of this site has seen it
	Over   bool      `json:"over,omitempty"`   // it needs no more than reading

	about      fusion.ID   // parts about the same are one item
	mark       fusion.ID   // its name in state.Carrying; zero if it doesn't climb
	ownCarrier bool        // it is a carrier of this site
	repeats    bool        // and adds nothing to the other parts
	carried    bool        // a carrier has had it
	carriedIn  fusion.ID   // what that carrier is about
	inDanger   bool        // it is a missed call of somebody whose life is at risk
	unmarked   bool        // it was sent during an exercise, but counts as real
	site       fusion.Site // that it has come from; 0: this one, or outside
	summary    string      // what a carrier says of it, if that is more than Words
}

// Site returns the site that a part has come from. It is 0 for one from outside.
func (p QueuePart) Site() fusion.Site { return p.site }

// isMinor reports whether a part is a text without words of distress, or a missed call of somebody who isn't
// known to be in danger.
func (p QueuePart) isMinor() bool {
	return (p.Kind == Text || p.Kind == MissedCall) && !p.Carrier && !p.inDanger
}

func (p QueuePart) place() matter.Place {
	return matter.Place{Kind: p.Kind, Taken: p.TakenBy != "", Exercise: p.Exercise != "", Time: cmp.Or(p.Due, p.Since),
		Key: p.Key + p.Step}
}

// Place sorts parts, and serves as the cursor of a page.
func (p QueuePart) Place() string { return p.place().String() }

// ByUrgency sorts parts as Place does.
func ByUrgency(a, b QueuePart) int { return a.place().Compare(b.place()) }
