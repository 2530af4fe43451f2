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
	act     func(context.Context) error // confirms the order
	arrive  func(context.Context) error // logs in; nil: logged in from the beginning
	there   bool
	display display      // nil: it has no screen
	ear     *harness.Ear // nil: it has no sound

	reached      bool      // it has seen or heard the order
	began, ended time.Time // when it confirmed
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
	if err := harness.InTurnWith(ctx, d, v.seatChief, v.seatConsoles, v.seatPhones); err != nil {
		return err
	}
	if err := v.Join(ctx, d, radios); err != nil {
		return err
	}
	v.tuneRadios()
	return harness.InTurnWith(ctx, d, v.seatPages, v.Patched)
}

// seatChief logs in the dispatcher who gives the order and isn't on its list.
func (v *evacuation) seatChief(ctx context.Context, _ *harness.Drill) error {
	a, err := v.user(ctx, "chief", 101, fusion.Dispatcher)
	if err != nil {
		return err
	}
	p := &harness.Party{Name: "chief", Ear: &harness.Ear{}}
	if v.Post, err = harness.NewDesk(ctx, v.Server, a, v.Command, p.Ear, nil); err != nil {
		return fmt.Errorf("chief: %w", err)
	}
	v.chief, p.Say = v.Admin.With(v.Post.Client.Token()), v.Post.Say(0)
	v.All = append(v.All, p)
	return nil
}

// user adds a member of the ordered group who can log in.
func (v *evacuation) user(ctx context.Context, name string, n uint16, role fusion.Role) (peer.Account, error) {
	a, err := harness.AddUser(ctx, v.Server, v.Admin, name, harness.Local(n), role)
	return a, errors.Join(err, harness.AddMember(ctx, v.Admin, v.Command, harness.Local(n)))
}

// byWord has the chief note that he has spoken with a unit.
func (v *evacuation) byWord(unit fusion.Number) func(context.Context) error {
	return func(ctx context.Context) error {
		return v.chief.Call(ctx, http.MethodPost, "/orders/"+v.order.ID.String()+"/reached", map[string]any{"unit": unit}, nil)
	}
}

// tuneRadios adds the four radio systems to the list, by their names in the configuration.
func (v *evacuation) tuneRadios() {
	for i, plan := range []struct {
		name  string
		phase phase
		how   string
	}{{"yantan", atOnce, byKey}, {"county", never, ""}, {"modem", atOnce, byKey}, {"analogue", late, byKey}} {
		radio := v.All[len(v.All)-4+i]
		v.people = append(v.people,
			&evacuee{name: plan.name, phase: plan.phase, how: plan.how, there: true, ear: radio.Ear,
				act: func(ctx context.Context) error { return radio.Say(ctx, 1, false) }})
	}
}

// confirm has everybody of this phase confirm at the same moment.
func (v *evacuation) confirm(ctx context.Context, now phase) error {
	var busy errgroup.Group
	for _, p := range v.people {
		if p.phase == now && p.how != "" {
			p.began = time.Now()
			busy.Go(func() error {
				defer func() { p.ended = time.Now() }()
				if err := p.act(ctx); err != nil {
					return fmt.Errorf("%s confirms: %w", p.name, err)
				}
				return nil
			})
		}
	}
	return busy.Wait()
}
