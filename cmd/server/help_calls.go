package server

import (
	"context"

	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// helpCalls takes calls for help from all devices, and keeps them until the record has them.
type helpCalls struct {
	*core

	sound func(state.Alert) // at the desks of this node

	alarms *escalation.Alarms
	gate   *help.Gate // takes what a way in would refuse
}

func (s *helpCalls) open() {
	s.alarms = escalation.NewAlarms(s.node, newID, s.sound, s.log)
	s.gate = help.NewGate(help.Deps{Raise: s.alarms.RaiseOf,
		Store: func(ctx context.Context, a state.Alert) error { return escalation.Store(ctx, s.node, a) }})
}

// emergencyCallAbandoned raises an alert, since a missed call alone is easily overlooked.
func (s *helpCalls) emergencyCallAbandoned(c switchboard.Call) {
	// The text says "Nobody answered the call to …; call back at once".
	alert := state.Alert{Unit: c.From.Unit, Device: state.EmergencyCall,
		Text: "拨打 " + c.Digits + " 无人接听，请立即回拨"}
	caller := c.From.Unit.String()
	if c.Outside() { // a telephone here has transferred the caller
		caller = c.From.Digits
		alert.Device += " of " + caller
		alert.Text = "外线 " + caller + " " + alert.Text // "outside line"
	}
	s.alarms.RaiseOf("telephone "+caller, "call "+c.ID.String(), func() state.Alert { return alert })
}
