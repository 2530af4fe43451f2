package onesite

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// phase says when a person confirms an order.
type phase int

const (
	never phase = iota
	atOnce
	late // after the minute in which everybody should confirm
)

// These are the record's words for how an order was confirmed.
const (
	byKey     = "key"
	byMessage = "message"
	byChief   = state.RollByWord + "chief" // the chief has spoken with the person
)

// evacuee is a person, a telephone or a radio system that is ordered to evacuate.
type evacuee struct {
	name    string
	unit    fusion.Number // 0 for a radio system
	phase   phase
	how     string                      // how it confirms; empty: never
	confirm func(context.Context) error // confirms the order
	logIn   func(context.Context) error // logs in; nil: logged in from the beginning
	online  bool
	display display      // nil: it has no screen
	ear     *harness.Ear // nil: it has no sound

	reached                    bool      // it has seen or heard the order
	confirmBegan, confirmEnded time.Time // zero until it confirms
}

// assemble starts the server and all devices, and patches the radios to the others' group.
func (v *evacuation) assemble(ctx context.Context, d *harness.Drill) error {
	radios, err := v.Start(ctx, d)
	if err != nil {
		return err
	}
	if err := harness.AddGroup(ctx, v.Admin, v.Command, "撤离片区"); err != nil {
		return err
	}
	if err := harness.InTurnWith(ctx, d, v.logInChief, v.openConsoles, v.connectTelephones); err != nil {
		return err
	}
	if err := v.Join(ctx, d, radios); err != nil {
		return err
	}
	v.addRadioEvacuees()
	return harness.InTurnWith(ctx, d, v.openPages, v.Patched)
}

// logInChief logs in the dispatcher who gives the order and isn't on its list.
func (v *evacuation) logInChief(ctx context.Context, _ *harness.Drill) error {
	a, err := v.addUser(ctx, "chief", 101, fusion.Dispatcher)
	if err != nil {
		return err
	}
	p := &harness.Party{Name: "chief", Ear: &harness.Ear{}}
	if v.Post, err = harness.NewDesk(ctx, v.Server, a, v.Command, p.Ear, nil); err != nil {
		return fmt.Errorf("chief: %w", err)
	}
	v.chief = v.Admin.With(v.Post.Client.Token()) // v.Post is the chief's console
	const chiefsPitch = 0                         // parties "speak" in beeps, each at its own pitch
	p.Say = v.Post.Say(chiefsPitch)
	v.Post.Patience = 5 * time.Second // his press is queued until the order's words have stopped
	v.All = append(v.All, p)
	return nil
}

// addUser adds a member of the ordered group (v.Command) who can log in.
func (v *evacuation) addUser(ctx context.Context, name string, n uint16, role fusion.Role) (peer.Account, error) {
	a, err := harness.AddUser(ctx, v.Server, v.Admin, name, harness.Local(n), role)
	return a, errors.Join(err, harness.AddMember(ctx, v.Admin, v.Command, harness.Local(n)))
}

// confirmViaChief has the chief note that he has spoken with a unit.
func (v *evacuation) confirmViaChief(unit fusion.Number) func(context.Context) error {
	return func(ctx context.Context) error {
		return v.chief.Call(ctx, http.MethodPost, "/orders/"+v.order.ID.String()+"/reached", map[string]any{"unit": unit}, nil)
	}
}

// addRadioEvacuees adds the four radio systems to the list, by their names in the configuration.
func (v *evacuation) addRadioEvacuees() {
	const beeps, emergency = 1, false // a radio confirms by a short ordinary transmission
	for i, plan := range []struct {
		name  string
		phase phase
		how   string
	}{{"yantan", atOnce, byKey}, {"county", never, ""}, {"modem", atOnce, byKey}, {"analogue", late, byKey}} {
		radio := v.All[len(v.All)-4+i] // the radios are the last four parties
		v.people = append(v.people,
			&evacuee{name: plan.name, phase: plan.phase, how: plan.how, online: true, ear: radio.Ear,
				confirm: func(ctx context.Context) error { return radio.Say(ctx, beeps, emergency) }})
	}
}

// confirm has everybody of this phase confirm at the same moment.
func (v *evacuation) confirm(ctx context.Context, current phase) error {
	var busy errgroup.Group
	for _, p := range v.people {
		if p.phase == current && p.how != "" {
			p.confirmBegan = time.Now()
			busy.Go(func() error {
				defer func() { p.confirmEnded = time.Now() }()
				if err := p.confirm(ctx); err != nil {
					return fmt.Errorf("%s confirms: %w", p.name, err)
				}
				return nil
			})
		}
	}
	return busy.Wait()
}
