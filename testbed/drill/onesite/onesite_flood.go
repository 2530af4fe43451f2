package onesite

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// floodTime limits a flood. Normally it ends with the calls that are measured during it.
const floodTime = 2 * time.Minute

// underFlood floods the registrar with REGISTER and INVITE, and guesses the duty telephone's password.
// Meanwhile that telephone calls the group, and the chief makes emergency calls. emergency_ms_under_flood
// runs from the page's request until the page shows the floor.
func (s *oneSiteDrill) underFlood(ctx context.Context, d *harness.Drill) error {
	server, err := netip.ParseAddrPort(s.server.SIP)
	if err != nil {
		return fmt.Errorf("flood: %w", err)
	}
	flooding, stop := context.WithTimeout(ctx, floodTime)
	defer stop()
	var sent, guesses int
	var running errgroup.Group
	var ended atomic.Bool
	flood := load.Flood{Server: server, Rate: s.floodRate, User: s.brigade.Account.User, Rand: d.Rand}
	running.Go(func() (err error) {
		defer ended.Store(true)
		sent, err = flood.Run(flooding)
		return err
	})
	running.Go(func() (err error) {
		defer ended.Store(true)
		guesses, err = flood.Guess(flooding)
		return err
	})
	harness.Sleep(ctx, time.Second)
	err = s.callsUnderFlood(ctx, d)
	lasted := flooding.Err() == nil && !ended.Load()
	d.Check("the flood lasts until the last call is made", "true", fmt.Sprint(lasted), lasted)
	stop()
	err = errors.Join(err, running.Wait())
	d.Figure("flood_requests", float64(sent))
	d.AtLeast("flood_guesses_refused", float64(guesses), 1)
	if err != nil {
		return err
	}
	return d.SayTo(ctx, "after the flood", s.chief, []*harness.Station{s.officer, s.brigade}, nil, &s.timing)
}

func (s *oneSiteDrill) callsUnderFlood(ctx context.Context, d *harness.Drill) error {
	before := time.Now()
	err := s.brigade.Dial(ctx, s.groupOne)
	d.Check("the duty telephone gets into the group under the flood", "answered", fmt.Sprint(err), err == nil)
	d.Figure("duty_call_ms_under_flood", time.Since(before).Seconds()*1000-3500) // dial itself waits 3.5 s
	var took []float64
	for range s.rounds {
		ms, err := s.emergency(ctx)
		if err != nil {
			d.Check("an emergency call under the flood", "granted", err.Error(), false)
			return nil
		}
		took = append(took, ms)
	}
	d.AtMost("emergency_ms_under_flood", hearing.Percentile(took, 100), 200)
	return nil
}

// emergency holds the emergency button until the page has the floor, and returns how long the grant took.
func (s *oneSiteDrill) emergency(ctx context.Context) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	page := s.chief.Page
	from := peer.Monotonic()
	if err := page.MouseDown(ctx, "emergency"); err != nil {
		return 0, err
	}
	if err := errors.Join(harness.AttributeIs("ptt-state", "data-state", "granted")(ctx, page),
		page.MouseUp(ctx, "emergency")); err != nil {
		return 0, err
	}
	events, err := page.Events(ctx)
	if err != nil {
		return 0, err
	}
	asked, got := 0.0, 0.0
	for _, e := range events {
		if e.At < from || e.ID != "ptt-state" || e.What != "data-state" {
			continue
		}
		if e.Value == "requesting" && asked == 0 {
			asked = e.At
		}
		if e.Value == "granted" && got == 0 {
			got = e.At
		}
	}
	if asked == 0 || got < asked {
		return 0, fmt.Errorf("the page showed the request at %.0f ms and the grant at %.0f ms after the button", asked-from, got-from)
	}
	return got - asked, harness.Pause(ctx, time.Second)
}
