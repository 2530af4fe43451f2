package api

import (
	"context"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// A client that wants only its own concerns has no list of all units. It gets each sender ahead of what they send,
// and asks for others.

// maxAskedUnits limits one message "units".
const maxAskedUnits = 200

func (c *conn) listUnits(_ context.Context, f clientFrame) error {
	if len(f.Units) > maxAskedUnits {
		return bad("bad_message", "at most %d units at once", maxAskedUnits)
	}
	vis, err := c.currentVisibility()
	if err != nil {
		return err
	}
	return c.hub.record.View(func(v *state.View) error {
		alerts := sync.OnceValues(v.OpenAlerts)
		allowed := dispatch.Filter(f.Units, func(n fusion.Number) bool {
			if v.MayContact(vis.Unit, n) == nil {
				return true
			}
			open, _ := alerts() // a caller may have left the group since
			return slices.ContainsFunc(open, func(a state.Alert) bool { return a.Unit == n && vis.SeesAlert(a) })
		})
		c.send(unitsFrameOf(v, f.ID, allowed))
		return nil
	})
}

func unitsFrameOf(v *state.View, re *int64, numbers []fusion.Number) unitsFrame {
	f := unitsFrame{T: "units", Re: re, Units: knownUnits(v, numbers)}
	for _, u := range f.Units {
		if past, _ := v.PastNamesOf(u.Number); len(past.Names) > 0 {
			f.PastNames = append(f.PastNames, past)
		}
	}
	return f
}

func knownUnits(v *state.View, numbers []fusion.Number) []state.Unit {
	units := []state.Unit{}
	for _, n := range slices.Compact(slices.Sorted(slices.Values(numbers))) {
		if u, err := v.Unit(n); err == nil {
			units = append(units, u)
		} else if name, _ := v.DeletedName(n); name != "" {
			units = append(units, state.Unit{Number: n, Name: name, Kind: state.PersonUnit, Revoked: true})
		}
	}
	return units
}

func appendSender(senders []fusion.Number, e state.Event) []fusion.Number {
	switch x := e.Data.(type) {
	case state.Message:
		return append(senders, x.From)
	case state.Alert:
		return append(senders, x.Unit)
	}
	return senders
}
