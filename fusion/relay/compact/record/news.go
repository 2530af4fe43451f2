package record

import (
	"bytes"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// News of an alert that the receiver has, such as "taken", names it by its caller and a check of its ID. It leaves out
// the caller's log-in, words and place, which only a site that lacks the alert would read.

// Alerts returns the ID of the one alert of a caller that fits. It fails if there is none, or more than one.
type Alerts func(caller fusion.Number, fits func(fusion.ID) bool) (fusion.ID, bool)

// lacking stands for the ID of an alert that the reader hasn't found.
var lacking = fusion.ID{}.Derive("lacking")

// dropCall turns an alert's op into news, and reports whether it could.
func dropCall(o *op.Op) bool {
	var x state.AlertOp
	if command.Unmarshal(o.Payload, &x) != nil {
		return false
	}
	x.By, x.Text, x.Lat, x.Lon = "", "", nil, nil
	o.Payload, _ = command.Marshal(x) // it was just decoded
	return true
}

// news codes the payload of an op that dropCall has shortened.
func (c *coder) news(o *op.Op) {
	x, _ := state.OpPayload[state.AlertOp](o) // a reader has none yet
	c.address(&x.Unit, o.Origin)
	c.alert(&x.Alert, x.Unit)
	for _, n := range []*fusion.Number{&x.Group, &x.AckedPos} {
		if c.flag(*n != 0) {
			c.address(n, o.Origin)
		}
	}
	for _, at := range []*state.Millis{&x.Raised, &x.First, &x.AckedAt, &x.ClearedAt} {
		if c.flag(*at != 0) {
			*at = state.Millis(o.At + c.signed(int64(*at)-o.At))
		}
	}
	for _, name := range []*string{&x.AckedBy, &x.ClearedBy} {
		c.user(name)
	}
	c.optional(&x.Zone, x.Zone != nil)
	c.optional(&x.Carries, x.Carries != 0)
	c.payloadLater(o, &x)
}

// alert codes the ID of an alert that the receiver has. Later fields and the values can then refer to it.
func (c *coder) alert(id *fusion.ID, caller fusion.Number) {
	check := c.bits(checkOf(id[:]), checkBits)
	if c.Reading {
		*id = lacking
		if c.Alerts != nil && !c.Bad {
			found, ok := c.Alerts(caller, func(x fusion.ID) bool { return checkOf(x[:]) == check })
			state.SetIf(id, found, ok)
		}
	}
	c.known = append(c.known, *id)
}

// isAboutLacking reports whether an op names an alert that the reader hasn't found.
func isAboutLacking(o *op.Op) bool { return o.ID == lacking || bytes.Contains(o.Payload, lacking[:]) }

// alertsIn returns the Alerts of a site that has those which some records bring news of.
func alertsIn(records []Record) Alerts {
	return func(caller fusion.Number, fits func(fusion.ID) bool) (fusion.ID, bool) {
		for _, r := range records {
			if r.isNews {
				if x, _ := state.OpPayload[state.AlertOp](r.Content.(*op.Op)); x.Unit == caller && fits(x.Alert) {
					return x.Alert, true
				}
			}
		}
		return fusion.ID{}, false
	}
}
