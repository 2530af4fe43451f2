package partnerlink

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// sentParts has the members of the picture as the other side knows them.
type sentParts map[string]json.RawMessage

// change returns the members that differ, and notes them as sent.
func (sent sentParts) change(p partner.Picture) ([]byte, error) {
	var parts sentParts
	whole, err := json.Marshal(p)
	if err := errors.Join(err, json.Unmarshal(whole, &parts)); err != nil {
		return nil, fmt.Errorf("encode a picture: %w", err)
	}
	for name, value := range parts {
		if bytes.Equal(sent[name], value) {
			delete(parts, name)
		}
		sent[name] = value
	}
	return json.Marshal(parts)
}

func emptyPicture() partner.Picture {
	return partner.Picture{Groups: []partner.DisclosedGroup{}, Incidents: []partner.DisclosedIncident{},
		Locations: []partner.DisclosedLocation{}, Alerts: []partner.DisclosedAlert{},
		Annotations: []partner.DisclosedAnnotation{}, Warnings: []partner.DisclosedWarning{},
		Messages: []partner.DisclosedMessage{}}
}

// boundedList decodes a list into a new slice, and stops at the limit, before a long one has used much memory.
type boundedList[T any] struct {
	into *[]T
	keep func(T) bool // nil keeps all
}

func (l *boundedList[T]) UnmarshalJSON(data []byte) error {
	d := json.NewDecoder(bytes.NewReader(data))
	if first, err := d.Token(); err != nil || first != json.Delim('[') {
		return partner.ErrMalformed
	}
	*l.into = []T{}
	for n := 0; d.More(); n++ {
		if n == partner.MaxItems {
			return partner.ErrTooMuch
		}
		var item T
		if err := d.Decode(&item); err != nil {
			return err
		}
		if l.keep == nil || l.keep(item) {
			*l.into = append(*l.into, item)
		}
	}
	return nil
}

func listOf[T any](into *[]T, keep func(T) bool) *boundedList[T] { return &boundedList[T]{into, keep} }

// applyChange returns a picture with the members of a change. It leaves out members that a later release has added,
// and things that can't be drawn.
func applyChange(p partner.Picture, change []byte) (partner.Picture, error) {
	members := struct {
		Site, Until, Incomplete, Groups, Incidents, Locations, Alerts, Annotations, Warnings, Messages any
	}{
		&p.Site, &p.Until, &p.Incomplete, listOf(&p.Groups, nil),
		listOf(&p.Incidents, func(x partner.DisclosedIncident) bool { return onEarth(x.Point) }),
		listOf(&p.Locations, func(x partner.DisclosedLocation) bool {
			return onEarth(&state.AnnotationPoint{Lat: x.Lat, Lon: x.Lon})
		}),
		listOf(&p.Alerts, func(x partner.DisclosedAlert) bool { return onEarth(x.Point) }),
		listOf(&p.Annotations, func(x partner.DisclosedAnnotation) bool {
			shape := state.AnnotationShape{Kind: x.Kind, Points: x.Points, Text: x.Text, Symbol: x.Symbol, Colour: x.Colour}
			return shape.Check() == nil
		}),
		listOf(&p.Warnings, func(x partner.DisclosedWarning) bool {
			return slices.Contains([]string{"red", "orange", "yellow", "blue", "unknown"}, x.Colour)
		}),
		listOf(&p.Messages, nil),
	}
	switch err := json.Unmarshal(change, &members); {
	case errors.Is(err, partner.ErrTooMuch):
		return partner.Picture{}, partner.ErrTooMuch
	case err != nil:
		return partner.Picture{}, partner.ErrMalformed
	}
	p.Site = partner.Label(p.Site, "")
	return p, nil
}

func onEarth(p *state.AnnotationPoint) bool {
	return p == nil || (math.Abs(p.Lat) <= 90 && math.Abs(p.Lon) <= 180)
}
