package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// openEscalation creates the watch that escalates alerts which nobody takes, and the ringer that calls the
// duty telephones about them.
func (s *dutyJobs) openEscalation(context.Context) error {
	s.dutyRinger = escalation.NewDutyRinger(escalation.DutyDeps{
		Open:  func() ([]state.Alert, error) { return state.Look(s.node, (*state.View).OpenAlerts) },
		Leads: s.node.InCharge, Phones: s.people.directory.DutyPhones, Place: s.telephony.switchboard.Place,
		Call: s.telephony.calls.Call, Hang: s.telephony.switchboard.Hang, NewID: newID, Now: time.Now, Log: s.log,
	})
	s.escalation = escalation.NewWatch(s.cfg.Alerts.Ladder(), escalation.Deeds{
		// A climb is an open alert with the next step of its escalation beyond this site.
		Open:  func() ([]state.Climb, error) { return state.Look(s.node, (*state.View).Climbs) },
		Leads: s.node.InCharge, Escalate: s.escalate, RingDutyPhones: s.dutyRinger.Ring, CallParent: s.callParent,
		Now: time.Now, Log: s.log,
	})
	return nil
}

func (s *dutyJobs) escalate(ctx context.Context, alert fusion.ID, stage uint8) error {
	return s.node.Write(ctx, command.AlertEscalate, newID(), state.AlertChange{ID: alert, Stage: stage})
}

// callParent logs that nobody here has taken an alert. The next escalation stage is recorded after it; that
// makes package state call the site above, where the stages begin again.
func (s *dutyJobs) callParent(_ context.Context, a state.Alert) error {
	s.log.Error("an emergency alert has not been acknowledged by anybody; the site above is told, if there is one",
		"alert", a.ID.String(), "unit", a.Unit.String(), "asked", len(a.Calls))
	return nil
}
