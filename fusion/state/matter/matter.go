package matter

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Matter is all that is owed to one person or about one incident. It only refers to its parts, which keep the words.
type Matter struct {
	ID       fusion.ID     `json:"id"`                 // the matter's ID
	State    State         `json:"state"`              // whether somebody has taken or ended it
	Kind     Kind          `json:"kind"`               // that of its gravest part
	Unit     fusion.Number `json:"unit,omitempty"`     // the person whom it is about
	Incident fusion.ID     `json:"incident,omitzero"`  // or the incident
	Exercise string        `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Opened   state.Millis  `json:"opened"`             // when its first part came to this site
	// TakenBy is the user who answers for it now; another site's ends in "@" and that site's number. It stays while a
	// new call for help makes the matter wait again.
	TakenBy  string        `json:"taken_by,omitempty"`
	TakenAt  state.Millis  `json:"taken_at,omitempty"` // since when
	Position fusion.Number `json:"position,omitempty"` // where that user sat; its hand-over passes the matter on
	Safe     state.Millis  `json:"safe,omitempty"`     // when the caller said that they are safe
	Ended    state.Millis  `json:"ended,omitempty"`    // when it ended
	Results  []Result      `json:"results,omitempty"`  // what each of those who ended it has written
	// EndedBy is set as soon as somebody has ended its danger. If the state isn't ended yet, it only waits to be read.
	EndedBy string `json:"ended_by,omitempty"`
	// Below says who handles its incident at each site that has sent a signed report. That doesn't take it here.
	Below []Handling `json:"below,omitempty"`
	// FarNames has the names of the other sites' users in it, as far as those sites have told them.
	FarNames map[string]string `json:"far_names,omitempty"`
	// News grows with what comes: parts, further presses and further texts. Give it when you take or end the matter, so
	// that nothing is dealt with unseen.
	News  int    `json:"news"`
	Parts []Part `json:"parts"` // in the order in which they came

	About  fusion.ID `json:"-" cbor:"about"`            // stands for the person or incident: see AboutPerson
	Passed bool      `json:"-" cbor:"passed,omitempty"` // TakenBy has it from another dispatcher, which no alert says
	Seen   bool      `json:"-" cbor:"seen,omitempty"`   // somebody here has taken or read its latest call for help
	// Stamps has the stamp of each other site's latest word about it.
	Stamps map[fusion.Site]uint64 `json:"-" cbor:"stamps,omitempty"`
}

// State says how far a matter has come.
type State string

// The states of a matter.
const (
	Waiting State = "waiting"
	Taken   State = "taken"
	Ended   State = "ended"
)

// Result is what somebody has written when they ended a matter.
type Result struct {
	By   string       `json:"by"`             // the user, named as in Matter.TakenBy
	At   state.Millis `json:"at"`             // when this site learned of it
	Text string       `json:"text,omitempty"` // the outcome
}

// Handling is who sees to an incident at a site below.
type Handling struct {
	By     string `json:"by"`               // the user, named as in Matter.TakenBy
	Ended  bool   `json:"ended,omitempty"`  // they have ended their site's matter
	Result string `json:"result,omitempty"` // with this outcome

	Stamp uint64 `json:"-" cbor:"stamp,omitempty"` // as in Told
}

// Part is one thing that has come in a matter.
type Part struct {
	Kind    Kind          `json:"kind"`               // why it needs a human
	Object  Object        `json:"object"`             // the kind of object that has its words
	ID      fusion.ID     `json:"id"`                 // of that object; a status has one that follows from its unit
	Unit    fusion.Number `json:"unit,omitempty"`     // the person or device that it is from
	Since   state.Millis  `json:"since"`              // when it came to this site; for an alert, its first press
	N       int           `json:"n"`                  // Matter.News when it came
	Unread  bool          `json:"unread,omitempty"`   // no dispatcher of this site has seen it
	TakenBy string        `json:"taken_by,omitempty"` // the user who took it first, here or elsewhere
	Over    bool          `json:"over,omitempty"`     // it needs no more than reading
	Carrier bool          `json:"carrier,omitempty"`  // an alert that the system has raised for other parts
	Far     bool          `json:"far,omitempty"`      // a carrier of another site

	Version int64 `json:"-" cbor:"version,omitempty"` // changes with each further press or text
}

// Object is a kind of object in the record.
type Object string

// The objects that a part can be.
const (
	AlertObject   Object = "alert"
	MessageObject Object = "message"
	ReportObject  Object = "report"
	CallObject    Object = "call"
	UnitObject    Object = "unit" // its status
	BurstObject   Object = "burst"
)

// IsOwed reports whether the part keeps its matter open.
func (p Part) IsOwed() bool { return !p.Over || (p.Unread && p.Kind != Said) }

// Sounds reports whether the part is an alert that nobody has taken.
func (p Part) Sounds() bool { return p.Object == AlertObject && !p.Over && p.TakenBy == "" }

// IsOwnCarrier reports whether the part is a carrier of this site: an alert that the system has raised because no
// dispatcher came for other parts.
func (p Part) IsOwnCarrier() bool { return p.Carrier && !p.Far }

func (p Part) risksLife() bool { return p.Kind.RisksLife() }
func (p Part) isUnread() bool  { return p.Unread }

// Repeats reports whether a part is a carrier of this site that adds nothing to the other parts. The carrier of an
// emergency call does add something, since no other part says that a life is at risk.
func (m Matter) Repeats(p Part) bool {
	isGrave := func(q Part) bool { return q.risksLife() && !q.IsOwnCarrier() }
	return p.IsOwnCarrier() && (!p.risksLife() || slices.ContainsFunc(m.Parts, isGrave))
}

// Shown lists the parts without the carriers that only repeat others, or all parts if none would be left.
func (m Matter) Shown() []Part {
	if others := slices.DeleteFunc(slices.Clone(m.Parts), m.Repeats); len(others) > 0 {
		return others
	}
	return m.Parts
}

// Lead returns the part that gives the matter its kind: the gravest one that isn't over, and of those the first. If all
// are over it is the gravest of all, so that a row keeps its name while it waits to be read.
func (m Matter) Lead() Part {
	owedRank := func(p Part) int {
		switch {
		case !p.Over:
			return 0
		case m.Incident.IsZero() || p.Object != MessageObject:
			return 1
		}
		return 2 // a text that only announces a report
	}
	if len(m.Parts) == 0 {
		return Part{}
	}
	return slices.MinFunc(m.Shown(), func(a, b Part) int {
		return cmp.Or(cmp.Compare(harmless(a), harmless(b)), cmp.Compare(owedRank(a), owedRank(b)),
			cmp.Compare(a.Kind.rank(), b.Kind.rank()), cmp.Compare(a.Since, b.Since))
	})
}

// harmless is 0 for a part that risks a life, and otherwise 1.
func harmless(p Part) int {
	if p.risksLife() {
		return 0
	}
	return 1
}

// Place returns the matter's place in the queue.
func (m Matter) Place() Place {
	lead := m.Lead()
	return Place{Kind: lead.Kind, Taken: m.State == Taken, Exercise: m.Exercise != "", Time: lead.Since,
		Key: m.ID.String()}
}

// IsMinor reports whether the matter has only texts and missed calls of somebody who isn't known to be in danger. The
// queue shows all those as one row.
func (m Matter) IsMinor() bool { return (m.Kind == Text || m.Kind == MissedCall) && !m.Lead().Far }

// isSettled reports whether somebody has ended the matter's danger with a result, so that it needs only reading.
func (m Matter) isSettled() bool {
	isInDanger := func(p Part) bool { return p.risksLife() && !p.Over && !p.IsOwnCarrier() }
	return len(m.Results) > 0 && !slices.ContainsFunc(m.Parts, isInDanger)
}

// awaitsReader reports whether a dispatcher elsewhere has ended the matter before anybody here saw all of it. A caller
// can undo a press only while nobody has taken it, and that needs no reader.
func (m Matter) awaitsReader() bool {
	endedHere := slices.ContainsFunc(m.Results, func(r Result) bool { return IsLocal(r.By) })
	endedElsewhere := m.isSettled() && m.TakenBy != "" && !endedHere
	return endedElsewhere && m.Exercise == "" && (!m.Seen || slices.ContainsFunc(m.Parts, Part.isUnread))
}

// NameOf gives the name of a matter's user. Another site's has that site's name before it.
func NameOf(v *state.View, farNames map[string]string, user string) string {
	if name, isTold := farNames[user]; isTold {
		return v.NameAtSite(name, SiteOf(user))
	}
	return v.NameOfUser(user)
}

func (m Matter) indexOf(part fusion.ID) int {
	return slices.IndexFunc(m.Parts, func(p Part) bool { return p.ID == part })
}

// maxResults is far more than the desks that end one matter.
const maxResults = 16

// AddResult keeps a result, unless it repeats one. Another site tells an alert's end without the result's text, so a
// later result of the same user fills that in.
func (m *Matter) AddResult(r Result) {
	for i, old := range m.Results {
		if old.By == r.By && (old.Text == r.Text || old.Text == "" || r.Text == "") {
			m.Results[i].Text = cmp.Or(old.Text, r.Text)
			return
		}
	}
	if len(m.Results) < maxResults {
		m.Results = append(m.Results, r)
	}
}

// Deed is the payload of the commands that take, pass on or end a matter, or say that its caller is safe.
type Deed struct {
	Matter fusion.ID `json:"matter"`
	// Part finds the matter if it has another ID in this record, as after work without a quorum.
	Part   fusion.ID `json:"part,omitzero"`
	News   int       `json:"news,omitempty"`   // Matter.News as the author saw it
	To     string    `json:"to,omitempty"`     // the user to whom it is passed
	Result string    `json:"result,omitempty"` // of an end
}

// Deed begins a command about the matter.
func (m Matter) Deed(news int) Deed { return Deed{Matter: m.ID, Part: m.Lead().ID, News: news} }

// CheckSeen refuses to end a matter for somebody who hasn't seen all that is unread in it.
func (m Matter) CheckSeen(news int) error {
	if m.State != Ended && m.News > news && slices.ContainsFunc(m.Parts, Part.isUnread) {
		return refuse.Conflict("matter_changed", "something new has come in this matter; read it first")
	}
	return nil
}

// hasCallForHelpAfter reports whether a call for help has come after the part with index i.
func (m Matter) hasCallForHelpAfter(i int) bool {
	return slices.ContainsFunc(m.Parts[i+1:], func(p Part) bool { return p.risksLife() && !p.Carrier })
}
