package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// SituationMap is the answer to GET /situation/map. It has only things with a location, in WGS 84 degrees.
type SituationMap struct {
	People      []SituationPerson   `json:"people"`
	Alerts      []SituationAlert    `json:"alerts"`
	Incidents   []SituationIncident `json:"incidents"`
	Sites       []SituationSite     `json:"sites"`
	Annotations []state.Annotation  `json:"annotations"`
	Layers      []state.Layer       `json:"layers"` // GET /situation/layers/{id} gives their content
}

// SituationPerson is a unit at its last known location.
type SituationPerson struct {
	Unit   fusion.Number  `json:"unit"`
	Name   string         `json:"name"`
	Kind   state.UnitKind `json:"kind"`
	Org    string         `json:"org,omitempty"`
	Duty   string         `json:"duty,omitempty"`
	Lat    float64        `json:"lat"`
	Lon    float64        `json:"lon"`
	At     state.Millis   `json:"at"` // when the location was measured
	Online bool           `json:"online"`

	// Activity is the status that the person has chosen, and Exercise the exercise in which they did.
	Activity state.Activity `json:"activity,omitempty"`
	Exercise string         `json:"exercise,omitempty"`
}

// SituationAlert is an open alert, at its own location or at a later one of its unit.
type SituationAlert struct {
	ID       fusion.ID `json:"id"`
	Name     string    `json:"name"`
	Lat      float64   `json:"lat"`
	Lon      float64   `json:"lon"`
	Taken    bool      `json:"taken"`
	Exercise string    `json:"exercise,omitempty"`
}

// SituationIncident is an open incident, at its pin or else where its reports say.
type SituationIncident struct {
	ID       fusion.ID `json:"id"`
	Name     string    `json:"name"`
	Lat      float64   `json:"lat"`
	Lon      float64   `json:"lon"`
	Exercise string    `json:"exercise,omitempty"`
}

// SituationSite is this site or an enrolled one, at its pin.
type SituationSite struct {
	Site   fusion.Site `json:"site"`
	Name   string      `json:"name"`
	State  string      `json:"state"` // one of: here, reachable, forwarded, one_way, cut_off, expelled, stalled, unknown
	Parent fusion.Site `json:"parent,omitempty"`
	Lat    float64     `json:"lat"`
	Lon    float64     `json:"lon"`
}
