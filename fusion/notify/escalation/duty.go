package escalation

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

const (
	// ringInterval is how soon a duty telephone rings again if it didn't answer, was busy or not registered.
	ringInterval = 10 * time.Second
	// batchPause is how long due alerts are collected: thousands may come due in the same second.
	batchPause = time.Second
)

// DutyDeps are the functions that a DutyRinger needs.
type DutyDeps struct {
	Open   func() ([]state.Alert, error) // the alerts that aren't cleared
	Leads  func() bool
	Phones func() []fusion.Number // the duty telephones of all positions
	Place  func(switchboard.User, switchboard.CallRequest) (switchboard.Call, error)
	Call   func(fusion.ID) (switchboard.Call, bool)
	Hang   func(fusion.ID, switchboard.User) error
	NewID  func() fusion.ID
	Now    func() time.Time
	Log    *slog.Logger
}

// DutyRinger rings the duty telephones until every due alert is acknowledged. A telephone rings for one alert
// at a time, first for the one that it was rung for longest ago. The due alerts come from the record, so
// another leader or a restarted node continues.
type DutyRinger struct {
	deps   DutyDeps
	poke   chan struct{}
	phones map[fusion.Number]*dutyPhone
}

// dutyPhone remembers what a telephone was rung for.
type dutyPhone struct {
	last        dutyCall
	lastFailure string                 // why the last call failed; empty if it didn't
	lastByAlert map[fusion.ID]dutyCall // the last call for each alert that is still due
}

// dutyCall is a call to a duty telephone.
type dutyCall struct {
	call fusion.ID
	at   time.Time
}

// NewDutyRinger makes a DutyRinger. It rings only while Run runs.
func NewDutyRinger(d DutyDeps) *DutyRinger {
	return &DutyRinger{deps: d, poke: make(chan struct{}, 1), phones: make(map[fusion.Number]*dutyPhone)}
}

// Ring starts the next round soon, and doesn't wait for it.
func (d *DutyRinger) Ring(context.Context, state.Alert) error {
	jobs.Poke(d.poke)
	return nil
}

// Run rings until ctx ends.
func (d *DutyRinger) Run(ctx context.Context) error {
	for range jobs.EveryOrPoked(ctx, ringInterval, d.poke) {
		d.round()
		if !jobs.Pause(ctx, batchPause) {
			return nil
		}
	}
	return nil
}

// round rings every free duty telephone for one alert, and stops the ringing if none is due.
func (d *DutyRinger) round() {
	alerts, known := d.recorded()
	if !known {
		return
	}
	kept := make(map[fusion.Number]*dutyPhone)
	for _, n := range d.deps.Phones() {
		p := d.phones[n]
		if p == nil {
			p = new(dutyPhone)
		}
		if kept[n] == nil && len(alerts) > 0 { // one telephone may serve several positions
			kept[n] = p
			d.ring(n, p, alerts)
		}
		if c, active := d.deps.Call(p.last.call); len(alerts) == 0 && active && c.Answered.IsZero() {
			_ = d.deps.Hang(c.ID, switchboard.User{Name: c.By, Unit: c.ByUnit}) // fails only if it has just ended
		}
	}
	d.phones = kept
}

// recorded returns the record's due alerts. known is false unless this node leads and can read them.
func (d *DutyRinger) recorded() (alerts []state.Alert, known bool) {
	if !d.deps.Leads() {
		return nil, false
	}
	alerts, err := d.deps.Open()
	if err != nil {
		return nil, false // the next round reads again
	}
	isNotDue := func(a state.Alert) bool { return a.State != state.AlertRaised || a.Stage < DutyPhone }
	return slices.DeleteFunc(alerts, isNotDue), true
}

// ring calls a telephone into an alert's group, unless it is ringing or rang a moment ago.
func (d *DutyRinger) ring(phone fusion.Number, p *dutyPhone, alerts []state.Alert) {
	now := d.deps.Now()
	c, active := d.deps.Call(p.last.call)
	ringing := active && c.Answered.IsZero()
	if ringing || now.Sub(p.last.at) < ringInterval {
		return
	}
	a, due := d.next(p, alerts)
	if !due {
		return
	}
	p.last = dutyCall{call: d.deps.NewID(), at: now}
	p.lastByAlert[a.ID] = p.last
	failure := ""
	call := switchboard.CallRequest{ID: p.last.call, To: phone, Group: a.Group, Exercise: a.Exercise, Real: a.Exercise == ""}
	if _, err := d.deps.Place(switchboard.User{Name: "system", Unit: a.Unit}, call); err != nil {
		failure = err.Error()
		if failure != p.lastFailure {
			d.deps.Log.Warn("duty phone not rung, trying on", "alert", a.ID.String(), "phone", phone.String(),
				"error", err)
		}
	}
	p.lastFailure = failure
}

// next returns the alert that a telephone was rung for longest ago. Alerts with a call in progress are
// skipped, so while somebody talks there about one alert, the telephone is called for the others.
func (d *DutyRinger) next(p *dutyPhone, alerts []state.Alert) (best state.Alert, due bool) {
	kept := make(map[fusion.ID]dutyCall)
	for _, a := range alerts {
		r, known := p.lastByAlert[a.ID]
		if known {
			kept[a.ID] = r
		}
		oldestSoFar := !due || r.at.Before(kept[best.ID].at) // an alert that was never rung for has the zero time
		if _, active := d.deps.Call(r.call); !active && oldestSoFar {
			best, due = a, true
		}
	}
	p.lastByAlert = kept
	return best, due
}
