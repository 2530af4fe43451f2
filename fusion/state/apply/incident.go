package apply

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// IncidentSubject declares incidents. An incident is a case that the duty room works on. It only refers to its
// messages, alerts, calls and other items (incident_item.go), and each change of it is written to the duty log.
func IncidentSubject() Subject {
	return Subject{
		Commands: Commands{
			command.IncidentOpen: OnCommand[state.IncidentOpening]{
				Run: (*Change).OpenIncident, Audit: "incident.open",
				Class: Holdable,
			},
			command.IncidentSet: OnCommand[state.IncidentChange]{
				Run: (*Change).SetIncident, Audit: "incident.set", Class: Holdable,
			},
			command.IncidentFile: OnCommand[state.IncidentItem]{Run: (*Change).fileItem, Class: Holdable},
			command.IncidentUnfile: OnCommand[state.IncidentItem]{
				Run: (*Change).unfileItem, Audit: "incident.unfile",
			},
			command.PositionIncident: OnCommand[state.PositionIncidentChange]{
				Run: (*Change).setPositionIncident, Class: Holdable,
			},
		},
		Events: Events{
			"incident":      EventOf[state.Incident],
			"incident_item": EventOf[state.IncidentItem],
		},
		Retention: RetainBy(MessageAge, (*Change).retainIncidents, incidentsBefore),
		Hooks: func(on *Hooks) {
			on.MessagePosted.Do(func(c *Change, m state.Message) { c.fileFromPosition(m.Position, state.MessageItem, m.ID) })
		},
	}
}

// OpenIncident makes an incident. If it is opened from an item, it begins at that item's time, and the item is filed.
func (c *Change) OpenIncident(o state.IncidentOpening) error {
	c.Target = c.Cmd.ID.String()
	x := state.Incident{ID: c.Cmd.ID, By: c.Cmd.By, Position: o.Position, Opened: c.At(), Began: c.At(),
		Exercise: c.markOfIncident(o)}
	if o.Kind != "" {
		var err error
		if x.Began, err = c.itemTime(o.Kind, o.Key); err != nil {
			return err
		}
	}
	c.MadeObject = true
	for _, k := range []kv.Key{table.IncidentTime.At(int64(x.Opened), x.ID), table.IncidentOpen.OfID(x.ID)} {
		c.Set(k, kv.Present)
	}
	first := state.IncidentChange{ID: x.ID, Title: strings.TrimSpace(o.Title), Place: strings.TrimSpace(o.Place),
		Level: o.Level, State: state.IncidentOpen, Position: o.Position}
	if err := state.CheckName("incident's title", first.Title); err != nil {
		return err
	}
	if err := c.ChangeIncident(x, first); err != nil || o.Kind == "" {
		return err
	}
	return c.fileItem(state.IncidentItem{Incident: x.ID, Kind: o.Kind, Key: o.Key, Position: o.Position})
}

// SetIncident edits, closes or reopens an incident.
func (c *Change) SetIncident(ch state.IncidentChange) error {
	x, err := c.Incident(ch.ID)
	if err != nil {
		return err
	}
	ch.Title, ch.Place = strings.TrimSpace(ch.Title), strings.TrimSpace(ch.Place)
	if ch == (state.IncidentChange{ID: ch.ID, Position: ch.Position}) { // no field is to be changed
		return nil
	}
	switch {
	case ch.State == x.State:
		return refuse.Conflict("incident_is_so", "the incident is %s already", x.State)
	case ch.State == state.IncidentClosed && state.Blank(ch.Result):
		return refuse.Bad("result_missing", "an incident is closed with its result")
	case ch.State != state.IncidentClosed && ch.Result != "":
		return refuse.Bad("result_early", "the result is said when the incident is closed")
	case ch.State == state.IncidentClosed:
		x.Closed, x.ClosedBy, x.Result = c.At(), c.Cmd.By, ch.Result
		c.EndIncident(x.ID)
	case ch.State == state.IncidentOpen:
		x.Closed, x.ClosedBy, x.Result = 0, "", ""
		c.Set(table.IncidentOpen.OfID(x.ID), kv.Present)
	}
	return c.ChangeIncident(x, ch)
}

// EndIncident removes an incident from the list of open ones, and from the positions that work on it.
func (c *Change) EndIncident(id fusion.ID) {
	c.Delete(table.IncidentOpen.OfID(id))
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if p.Incident != id {
			continue
		}
		p.Incident = fusion.ID{}
		c.savePosition(p)
	}
}

// ChangeIncident applies the fields that aren't empty, and logs the change.
func (c *Change) ChangeIncident(x state.Incident, ch state.IncidentChange) error {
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
	c.Save(table.Incident.OfID(x.ID), x)
	c.Emit("incident", x.ID.String(), x)
	e := state.Entry{ID: c.OpID("incident " + x.ID.String()), Kind: state.IncidentEntry, Position: ch.Position,
		Text: x.Title, Incident: x.ID, Change: &ch}
	c.SaveEntry(e)
	c.AddToIncident(state.IncidentItem{Incident: x.ID, Kind: state.EntryItem, Key: e.ID.String(), Position: ch.Position,
		By: c.Cmd.By})
	c.Rules.On.IncidentChanged.run(c, x, levelBefore)
	return nil
}

func checkIncidentChange(ch state.IncidentChange) error {
	if ch.State != "" && ch.State != state.IncidentOpen && ch.State != state.IncidentClosed {
		return refuse.Bad("bad_state", "an incident is open or closed")
	}
	if ch.Level > state.LowestLevel {
		return refuse.Bad("bad_level", "an incident's level is 1 to %d", state.LowestLevel)
	}
	if err := state.CheckLabel("incident's title", ch.Title); err != nil {
		return err
	}
	if err := state.CheckLabel("incident's place", ch.Place); err != nil {
		return err
	}
	return state.CheckText(ch.Result)
}

// Incident returns an incident or a refusal, and makes it the target of the audit entry.
func (c *Change) Incident(id fusion.ID) (state.Incident, error) {
	c.Target = id.String()
	x, there := kv.Get[state.Incident](c, table.Incident.OfID(id))
	if !there {
		return x, refuse.Missing("incident_unknown", "no incident %s", id)
	}
	return x, nil
}

// incidentsBefore lists the incidents that were closed before until, as keys of the time index.
func incidentsBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.IncidentTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[state.Incident](r, table.Incident.OfID(k.LastID()))
		return x.State == state.IncidentOpen || x.Closed >= until
	})
}

// retainIncidents deletes incidents as long after their end as messages are kept.
func (c *Change) retainIncidents(until state.Millis, limit *int) {
	for _, k := range incidentsBefore(c, until, *limit) {
		if !c.Roomy() || !c.Rules.On.ForgetIncident(c, k.LastID()) {
			return
		}
		c.forgetIncident(k)
		*limit--
	}
}

func (c *Change) forgetIncident(k kv.Key) {
	id := k.LastID()
	items := kv.Keys(c, table.IncidentItem.OfID(id), kv.NoLimit)
	c.Delete(append(items, k, table.Incident.OfID(id), table.IncidentItems.OfID(id))...)
	c.LeaveTombstone(id)
	c.EmitDeleted("incident", id.String())
}

func (c *Change) setPositionIncident(x state.PositionIncidentChange) error {
	p, err := c.position(x.Position)
	if err != nil || p.Incident == x.Incident {
		return err
	}
	if !x.Incident.IsZero() && !kv.Has(c, table.IncidentOpen.OfID(x.Incident)) {
		return refuse.Conflict("incident_closed", "the incident is closed, or unknown")
	}
	p.Incident = x.Incident
	c.savePosition(p)
	return nil
}
