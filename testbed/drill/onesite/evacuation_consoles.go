package onesite

import (
	"context"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// openConsoles logs 17 people in at consoles by the Go client. One more person has logged out.
func (v *evacuation) openConsoles(ctx context.Context, _ *harness.Drill) error {
	n := 0
	for _, plan := range []struct {
		people int
		phase  phase  // when they confirm the order
		how    string // by the talk key, by signing for the message, or by word to the chief
	}{{6, atOnce, byKey}, {4, atOnce, byMessage}, {1, late, byKey}, {1, late, byMessage}, {1, late, byChief}, {4, never, ""}} {
		for range plan.people {
			n++
			p := &evacuee{name: fmt.Sprintf("console-%02d", n), unit: harness.Local(uint16(200 + n)), phase: plan.phase,
				how: plan.how, online: true, ear: &harness.Ear{}}
			if err := v.openConsole(ctx, p); err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
		}
	}
	away := &evacuee{name: "logged-out", unit: harness.Local(299)}
	shown := &sdkDisplay{unit: away.unit}
	away.display = shown
	account, err := v.addUser(ctx, away.name, away.unit.Local(), fusion.UnitRole)
	if err != nil {
		return err
	}
	client, err := harness.LogInByClient(ctx, v.Server, account)
	if err != nil {
		return err
	}
	away.logIn = func(ctx context.Context) error {
		client, err := harness.LogInByClient(ctx, v.Server, account)
		if err != nil {
			return err
		}
		orders, err := client.RollCalls(ctx)
		for _, r := range orders {
			shown.take(r)
		}
		return err
	}
	v.people = append(v.people, away)
	return client.Logout(ctx)
}

func (v *evacuation) openConsole(ctx context.Context, p *evacuee) error {
	account, err := v.addUser(ctx, p.name, p.unit.Local(), fusion.UnitRole)
	if err != nil {
		return err
	}
	shown := &sdkDisplay{unit: p.unit}
	p.display = shown
	desk, err := harness.NewDesk(ctx, v.Server, account, v.Command, p.ear, shown.onEvent)
	if err != nil {
		return err
	}
	switch p.how {
	case byKey:
		p.confirm = func(ctx context.Context) error {
			_, err := desk.Session.Press(ctx, sdk.Press{Talks: []fusion.Talk{desk.Group}})
			return errors.Join(err, desk.Session.Release(ctx, desk.Group))
		}
	case byMessage:
		p.confirm = func(ctx context.Context) error {
			_, err := desk.Client.AddReceipt(ctx, shown.message(), p.unit, state.Signed)
			return err
		}
	case byChief:
		p.confirm = v.confirmViaChief(p.unit)
	}
	v.people = append(v.people, p)
	v.All = append(v.All, &harness.Party{Name: p.name, Ear: p.ear})
	return nil
}

// openPages logs a dispatcher in at a console in Chromium, and prepares a person who logs in later.
func (v *evacuation) openPages(ctx context.Context, d *harness.Drill) error {
	officer, err := v.addUser(ctx, "officer", 102, fusion.Dispatcher)
	if err != nil {
		return err
	}
	if v.officer, err = v.newPage(ctx, d, officer, 102); err != nil {
		return err
	}
	if err := v.officer.Tune(ctx, []fusion.Number{v.Command}, v.Command); err != nil {
		return err
	}
	v.people = append(v.people,
		&evacuee{name: "officer", unit: harness.Local(102), phase: late, how: byMessage, online: true,
			display: pageDisplay{v.officer.Page}, confirm: clickConfirm(v.officer)})

	latecomer, err := v.addUser(ctx, "latecomer", 103, fusion.UnitRole)
	if err != nil {
		return err
	}
	p := &evacuee{name: "latecomer", unit: harness.Local(103), phase: late, how: byMessage}
	p.logIn = func(ctx context.Context) error {
		s, err := v.newPage(ctx, d, latecomer, 103)
		if err == nil {
			p.display, p.confirm = pageDisplay{s.Page}, clickConfirm(s)
		}
		return err
	}
	v.people = append(v.people, p)
	return nil
}

// newPage opens a console in Chromium whose sound isn't recorded, and logs a person in.
// n is the person's local number. "commander" names the sentence that the microphone repeats.
func (v *evacuation) newPage(ctx context.Context, d *harness.Drill, a peer.Account,
	n uint16) (*harness.Station, error) {
	return d.LogIn(ctx, v.Server, a.User, "commander", harness.Local(n), a,
		d.Chromium(peer.ChromiumConfig{Trust: v.Server.Trust, Deaf: true}))
}

// clickConfirm clicks the button, and waits until the page has the server's confirmation.
func clickConfirm(s *harness.Station) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := s.Page.Click(ctx, "ordered-confirm"); err != nil {
			return err
		}
		return s.Page.Until(ctx, `!document.querySelector('[data-testid="ordered-confirm"]')`)
	}
}
