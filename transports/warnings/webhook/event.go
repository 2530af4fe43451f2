package webhook

import (
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
)

// event is the body of a request. It has what most receivers need; the CAP in it has everything.
type event struct {
	Type      string    `json:"type"` // warning.alert, warning.update or warning.cancel
	Timestamp time.Time `json:"timestamp"`
	Data      message   `json:"data"`
}

type message struct {
	Sender     string         `json:"sender"`
	Identifier string         `json:"identifier"`
	Status     warning.Status `json:"status"`
	Scope      warning.Scope  `json:"scope"`
	Exercise   string         `json:"exercise,omitempty"`
	Replaces   []string       `json:"replaces,omitempty"` // the webhook-id of earlier requests
	Parts      []part         `json:"parts"`
	CAP        string         `json:"cap"`
}

type part struct {
	Hazard    warning.Hazard     `json:"hazard,omitempty"`
	Colour    string             `json:"colour"`
	AllClear  bool               `json:"all_clear,omitempty"`
	Title     string             `json:"title"`
	Text      string             `json:"text"`
	Divisions []warning.Division `json:"divisions,omitempty"`
	Begins    time.Time          `json:"begins,omitzero"`
	Ends      time.Time          `json:"ends,omitzero"`
}

func eventOf(p notify.Publication) (event, error) {
	w := p.Warning
	file, _, err := capxml.Write(w)
	m := message{
		Sender: w.ID.Sender, Identifier: w.ID.Identifier, Status: w.Status, Scope: w.Scope, Exercise: p.Exercise,
		Replaces: p.Earlier, Parts: []part{}, CAP: string(file),
	}
	for _, x := range w.Parts {
		text := x.Text()
		m.Parts = append(m.Parts, part{
			Hazard: x.Hazard, Colour: x.Colour.String(), AllClear: x.AllClear, Title: text.Title(), Text: text.For(),
			Divisions: x.Area.Divisions(), Begins: x.Period.Effective, Ends: x.Period.End(),
		})
	}
	return event{Type: "warning." + string(w.Kind), Timestamp: w.ID.Sent, Data: m}, err
}
