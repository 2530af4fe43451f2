package apply

import (
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An item is a reference from an incident to a message, alert, call or other object; "filing" adds one. A dispatcher's
// actions at a position (desk) are filed automatically under the incident that the position works on.

// fileItem adds an object to an incident. A closed incident accepts late ones too.
func (c *Change) fileItem(i state.IncidentItem) error {
	i.By = c.Cmd.By
	if err := checkIncidentItem(i); err != nil {
		return err
	}
	if !kv.Has(c, table.Incident.OfID(i.Incident)) {
		return refuse.Missing("incident_unknown", "no incident %s", i.Incident)
	}
	if !c.AddToIncident(i) {
		return fusion.E(fusion.Full, "incident_full", "an incident holds at most %d things", state.MaxIncidentItems)
	}
	return nil
}

// AddToIncident adds an object once, and returns false if the incident is full. Automatic filing ignores
// that result: a full incident must not stop anybody's work.
func (c *Change) AddToIncident(i state.IncidentItem) bool {
	count, _ := kv.Get[int](c, table.IncidentItems.OfID(i.Incident))
	if kv.Has(c, incidentItemKey(i)) || count >= state.MaxIncidentItems {
		return kv.Has(c, incidentItemKey(i))
	}
	c.Save(table.IncidentItems.OfID(i.Incident), count+1)
	i.At = c.At()
	c.Save(incidentItemKey(i), i)
	c.Emit("incident_item", i.Incident.String()+"/"+i.Name(), i)
	return true
}

// unfileItem removes an item that was added by mistake. The entries about the incident's own changes stay.
func (c *Change) unfileItem(i state.IncidentItem) error {
	if err := checkIncidentItem(i); err != nil {
		return err
	}
	c.Target = i.Incident.String() + "/" + i.Name()
	if !kv.Has(c, incidentItemKey(i)) {
		return nil
	}
	if i.Kind == state.EntryItem {
		id, _ := fusion.ParseID(i.Key)
		if e, _ := kv.Get[state.Entry](c, table.Entry.OfID(id)); e.Kind == state.IncidentEntry {
			return refuse.Conflict("item_stays", "what was changed of an incident stays in it")
		}
	}
	count, _ := kv.Get[int](c, table.IncidentItems.OfID(i.Incident))
	c.Save(table.IncidentItems.OfID(i.Incident), count-1)
	c.Delete(incidentItemKey(i))
	c.EmitDeleted("incident_item", i.Incident.String()+"/"+i.Name())
	return nil
}

// itemTime returns the time of the object that an incident is opened from, or now if it isn't known.
func (c *Change) itemTime(kind state.ItemKind, key string) (state.Millis, error) {
	item := state.IncidentItem{Kind: kind, Key: key}
	if err := checkIncidentItem(item); err != nil || kind == state.UnitItem {
		return c.At(), err
	}
	id, _ := fusion.ParseID(key)
	at := state.Millis(0)
	switch kind {
	case state.MessageItem:
		m, _ := kv.Get[state.Message](c, table.Message.OfID(id))
		at = m.At
	case state.AlertItem:
		a, _ := kv.Get[state.Alert](c, table.Alert.OfID(id))
		at = a.Raised
	case state.CallItem:
		r, _ := kv.Get[state.CallRecord](c, table.Call.OfID(id))
		at = r.Start
	}
	if at == 0 || at > c.At() {
		at = c.At()
	}
	return at, nil
}

// DeskOf returns the position where a user sits, or a zero Position.
func (c *Change) DeskOf(user string) state.Position {
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if p.Occupant == user && user != "" {
			return p
		}
	}
	return state.Position{}
}

// fileFrom adds an object that a position has made to the incident it works on.
func (c *Change) fileFrom(desk state.Position, kind state.ItemKind, id fusion.ID) {
	if !desk.Incident.IsZero() {
		c.AddToIncident(state.IncidentItem{Incident: desk.Incident, Kind: kind, Key: id.String(), By: desk.Occupant,
			Position: desk.Number})
	}
}

func (c *Change) fileFromPosition(n fusion.Number, kind state.ItemKind, id fusion.ID) {
	desk, _ := kv.Get[state.Position](c, table.Position.Of(n))
	c.fileFrom(desk, kind, id)
}

// FileFromUser files an object under the incident that a user's position works on, if any.
func (c *Change) FileFromUser(user string, kind state.ItemKind, id fusion.ID) {
	c.fileFrom(c.DeskOf(user), kind, id)
}

// FilePlacedCall adds a call that a dispatcher has placed to the incident they work on. An answered call may
// be about anything, so the dispatcher adds it by hand.
func (c *Change) FilePlacedCall(r state.CallRecord) {
	if u, there := kv.Get[state.User](c, table.User.Named(r.By)); there && r.Position == 0 && u.Unit == r.From {
		c.FileFromUser(r.By, state.CallItem, r.ID)
	}
}

func checkIncidentItem(i state.IncidentItem) error {
	switch i.Kind {
	case state.MessageItem, state.AlertItem, state.CallItem, state.OrderItem, state.EntryItem, state.BurstItem, state.ConferenceItem:
		if id, err := fusion.ParseID(i.Key); err != nil || id.IsZero() || id.String() != i.Key {
			return refuse.Bad("bad_item", "a %s is named by its ID", i.Kind)
		}
		return nil
	case state.UnitItem:
		n, err := strconv.ParseUint(i.Key, 10, 32)
		if err != nil || !fusion.Number(n).Valid() || strconv.FormatUint(n, 10) != i.Key {
			return refuse.Bad("bad_item", "a unit is named by its number")
		}
		return nil
	}
	return refuse.Bad("bad_item", "nothing of kind %.20q belongs to an incident", string(i.Kind))
}

func incidentItemKey(i state.IncidentItem) kv.Key {
	return table.IncidentItem.OfID(i.Incident).Text(i.Name())
}
