package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
