package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// incidentSubject declares incidents, and what is filed under them.
func incidentSubject() subject {
	return subject{
		commands: commands{
			command.IncidentOpen: onCommand[IncidentOpening]{
				run: (*change).openIncident, audit: "incident.open",
				class: Holdable,
			},
			command.IncidentSet: onCommand[IncidentChange]{
				run: (*change).setIncident, audit: "incident.set", class: Holdable,
			},
			command.IncidentFile: onCommand[IncidentItem]{run: (*change).fileItem, class: Holdable},
			command.IncidentUnfile: onCommand[IncidentItem]{
				run: (*change).unfileItem, audit: "incident.unfile",
			},
			command.PositionIncident: onCommand[PositionIncidentChange]{
				run: (*change).setPositionIncident, class: Holdable,
			},
		},
		events: events{
			"incident":      eventOf[Incident],
			"incident_item": eventOf[IncidentItem],
		},
		retention: retainBy(messageAge, (*change).retainIncidents, incidentsBefore),
	}
}

// Incident (警情) gathers what belongs to one emergency, from the first report to the result. Its changes are
// Entries.
type Incident struct {
	ID       fusion.ID     `json:"id"`
	Title    string        `json:"title"`              // what has happened
	Place    string        `json:"place,omitempty"`    // where, in words
	Level    uint8         `json:"level,omitempty"`    // 1 (gravest) 特别重大, 2 重大, 3 较大, 4 一般; 0: unrated
	State    IncidentState `json:"state"`              // whether it is open
	Result   string        `json:"result,omitempty"`   // the outcome
	By       string        `json:"by"`                 // the user who opened it
	Position fusion.Number `json:"position,omitempty"` // the position that opened it
	Opened   Millis        `json:"opened"`             // when it was opened
	// Began is the time of the call, alert or message that it was opened from; otherwise Opened.
	Began    Millis `json:"began"`
	Closed   Millis `json:"closed,omitempty"`    // when it was closed
	ClosedBy string `json:"closed_by,omitempty"` // the user who closed it
	Exercise string `json:"exercise,omitempty"`  // the exercise's name; empty: it is real
}

// IncidentState says whether an incident is still being handled.
type IncidentState string

// The states of an incident.
const (
	IncidentOpen   IncidentState = "open"   // 处置中
	IncidentClosed IncidentState = "closed" // 已办结
)

// lowestLevel is the level of an ordinary incident (一般).
const lowestLevel = 4

// IncidentOpening opens an incident. Kind and Key may name the first object that belongs to it.
type IncidentOpening struct {
	Title    string        `json:"title"`
	Place    string        `json:"place,omitempty"`
	Level    uint8         `json:"level,omitempty"`
	Position fusion.Number `json:"position,omitempty"`
	Kind     ItemKind      `json:"kind,omitempty"`
	Key      string        `json:"key,omitempty"`
	// RealCall says that Key is a real call that still goes on. The record learns of a call only at its end.
	RealCall bool `json:"real_call,omitempty"`
}

// IncidentChange changes an incident. Empty fields change nothing.
type IncidentChange struct {
	ID       fusion.ID     `json:"id"`                 // the incident's ID
	Title    string        `json:"title,omitempty"`    // the new title
	Place    string        `json:"place,omitempty"`    // the new place
	Level    uint8         `json:"level,omitempty"`    // the new level
	State    IncidentState `json:"state,omitempty"`    // closes it, or opens it again
	Result   string        `json:"result,omitempty"`   // required to close it
	Position fusion.Number `json:"position,omitempty"` // the position that changes it
}

func (c *change) openIncident(o IncidentOpening) error {
	c.target = c.cmd.ID.String()
	x := Incident{ID: c.cmd.ID, By: c.cmd.By, Position: o.Position, Opened: c.at(), Began: c.at(),
		Exercise: c.markOfIncident(o)}
	if o.Kind != "" {
		var err error
		if x.Began, err = c.itemTime(o.Kind, o.Key); err != nil {
			return err
		}
	}
	c.madeObject = true
	for _, k := range []kv.Key{tIncidentTime.At(int64(x.Opened), x.ID), tIncidentOpen.OfID(x.ID)} {
		c.Set(k, kv.Present)
	}
	first := IncidentChange{ID: x.ID, Title: strings.TrimSpace(o.Title), Place: strings.TrimSpace(o.Place), Level: o.Level,
		State: IncidentOpen, Position: o.Position}
	if err := checkName("incident's title", first.Title); err != nil {
		return err
	}
	if err := c.changeIncident(x, first); err != nil || o.Kind == "" {
		return err
	}
	return c.fileItem(IncidentItem{Incident: x.ID, Kind: o.Kind, Key: o.Key, Position: o.Position})
}

func (c *change) setIncident(ch IncidentChange) error {
	x, err := c.incident(ch.ID)
	if err != nil {
		return err
	}
	ch.Title, ch.Place = strings.TrimSpace(ch.Title), strings.TrimSpace(ch.Place)
	if ch == (IncidentChange{ID: ch.ID, Position: ch.Position}) { // no field is to be changed
		return nil
	}
	switch {
	case ch.State == x.State:
		return conflict("incident_is_so", "the incident is %s already", x.State)
	case ch.State == IncidentClosed && blank(ch.Result):
		return bad("result_missing", "an incident is closed with its result")
	case ch.State != IncidentClosed && ch.Result != "":
		return bad("result_early", "the result is said when the incident is closed")
	case ch.State == IncidentClosed:
		x.Closed, x.ClosedBy, x.Result = c.at(), c.cmd.By, ch.Result
		c.endIncident(x.ID)
	case ch.State == IncidentOpen:
		x.Closed, x.ClosedBy, x.Result = 0, "", ""
		c.Set(tIncidentOpen.OfID(x.ID), kv.Present)
	}
	return c.changeIncident(x, ch)
}

// endIncident removes an incident from the list of open ones, and from the positions that work on it.
func (c *change) endIncident(id fusion.ID) {
	c.Delete(tIncidentOpen.OfID(id))
	for _, p := range kv.List[Position](c, tPosition.Key()) {
		if p.Incident != id {
			continue
		}
		p.Incident = fusion.ID{}
		c.savePosition(p)
	}
}

// changeIncident applies the fields that aren't empty, and logs the change.
func (c *change) changeIncident(x Incident, ch IncidentChange) error {
	if err := checkIncidentChange(ch); err != nil {
		return err
	}
	levelBefore := x.Level
	if ch.Title != "" {
		x.Title = ch.Title
	}
	if ch.Place != "" {
		x.Place = ch.Place
	}
	if ch.Level != 0 {
		x.Level = ch.Level
	}
	if ch.State != "" {
		x.State = ch.State
	}
	c.Save(tIncident.OfID(x.ID), x)
	c.emit("incident", x.ID.String(), x)
	e := Entry{ID: c.opID("incident " + x.ID.String()), Kind: IncidentEntry, Position: ch.Position, Text: x.Title, Incident: x.ID, Change: &ch}
	c.saveEntry(e)
	c.addToIncident(IncidentItem{Incident: x.ID, Kind: EntryItem, Key: e.ID.String(), Position: ch.Position, By: c.cmd.By})
	c.followIncident(x, levelBefore)
	return nil
}

func checkIncidentChange(ch IncidentChange) error {
	if ch.State != "" && ch.State != IncidentOpen && ch.State != IncidentClosed {
		return bad("bad_state", "an incident is open or closed")
	}
	if ch.Level > lowestLevel {
		return bad("bad_level", "an incident's level is 1 to %d", lowestLevel)
	}
	if err := checkLabel("incident's title", ch.Title); err != nil {
		return err
	}
	if err := checkLabel("incident's place", ch.Place); err != nil {
		return err
	}
	return checkText(ch.Result)
}

func (c *change) incident(id fusion.ID) (Incident, error) {
	c.target = id.String()
	x, there := kv.Get[Incident](c, tIncident.OfID(id))
	if !there {
		return x, missing("incident_unknown", "no incident %s", id)
	}
	return x, nil
}

// incidentsBefore lists the incidents that were closed before until, as keys of the time index.
func incidentsBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tIncidentTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[Incident](r, tIncident.OfID(k.LastID()))
		return x.State == IncidentOpen || x.Closed >= until
	})
}

// retainIncidents deletes incidents as long after their end as messages are kept.
func (c *change) retainIncidents(until Millis, limit *int) {
	for _, k := range incidentsBefore(c, until, *limit) {
		if !c.Roomy() || !c.forgetReports(k.LastID()) {
			return
		}
		c.forgetIncident(k)
		*limit--
	}
}

func (c *change) forgetIncident(k kv.Key) {
	id := k.LastID()
	items := kv.Keys(c, tIncidentItem.OfID(id), noLimit)
	c.Delete(append(items, k, tIncident.OfID(id), tIncidentItems.OfID(id))...)
	c.leaveTombstone(id)
	c.emitDeleted("incident", id.String())
}

func blank(s string) bool { return strings.TrimSpace(s) == "" }

// OpenIncidents lists the open incidents, the newest first.
func (v *View) OpenIncidents() ([]Incident, error) {
	return kv.Ask(v.r, func(r kv.Source) []Incident {
		out := []Incident{}
		for _, k := range kv.Keys(r, tIncidentOpen.Key(), noLimit) {
			x, _ := kv.Get[Incident](r, tIncident.OfID(k.LastID()))
			out = append(out, x)
		}
		slices.SortFunc(out, func(a, b Incident) int { return cmp.Compare(b.Opened, a.Opened) })
		return out
	})
}

// Incidents lists the incidents that were opened in [from, to), the newest first. If before isn't zero, the
// list continues behind that incident.
func (v *View) Incidents(from, to Millis, before fusion.ID, limit int) ([]Incident, error) {
	return newest(v, tIncidentTime.Key(), span{from, to, before, limit}, v.Incident, func(x Incident) Millis { return x.Opened }, nil)
}

// Incident returns an incident.
func (v *View) Incident(id fusion.ID) (Incident, error) {
	return one[Incident](v, tIncident.OfID(id), "incident_unknown", "incident")
}

// IncidentItems lists what belongs to an incident.
func (v *View) IncidentItems(id fusion.ID) ([]IncidentItem, error) {
	return all[IncidentItem](v, tIncidentItem.OfID(id))
}

// PositionIncidentChange sets the incident that a position works on; a zero ID: none.
type PositionIncidentChange struct {
	Position fusion.Number `json:"position"`
	Incident fusion.ID     `json:"incident"`
}

func (c *change) setPositionIncident(x PositionIncidentChange) error {
	p, err := c.position(x.Position)
	if err != nil || p.Incident == x.Incident {
		return err
	}
	if !x.Incident.IsZero() {
		if !kv.Has(c, tIncidentOpen.OfID(x.Incident)) {
			return conflict("incident_closed", "the incident is closed, or unknown")
		}
	}
	p.Incident = x.Incident
	c.savePosition(p)
	return nil
}

// deskOf returns the position where a user sits, or a zero Position.
func (c *change) deskOf(user string) Position {
	for _, p := range kv.List[Position](c, tPosition.Key()) {
		if p.Occupant == user && user != "" {
			return p
		}
	}
	return Position{}
}

// fileFrom adds an object that a position has made to the incident it works on.
func (c *change) fileFrom(desk Position, kind ItemKind, id fusion.ID) {
	if !desk.Incident.IsZero() {
		c.addToIncident(IncidentItem{Incident: desk.Incident, Kind: kind, Key: id.String(), By: desk.Occupant, Position: desk.Number})
	}
}

func (c *change) fileFromPosition(n fusion.Number, kind ItemKind, id fusion.ID) {
	desk, _ := kv.Get[Position](c, tPosition.Of(n))
	c.fileFrom(desk, kind, id)
}

func (c *change) fileFromUser(user string, kind ItemKind, id fusion.ID) {
	c.fileFrom(c.deskOf(user), kind, id)
}

// filePlacedCall adds a call that a dispatcher has placed to the incident they work on. An answered call may
// be about anything, so the dispatcher adds it by hand.
func (c *change) filePlacedCall(r CallRecord) {
	if u, there := kv.Get[User](c, tUser.Named(r.By)); there && r.Position == 0 && u.Unit == r.From {
		c.fileFromUser(r.By, CallItem, r.ID)
	}
}
