package onesite

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// lateEntry measures the time from the click on a group with an active talker to the first decoded sound
// (MCPTT KPI 4).
func (s *oneSiteDrill) lateEntry(ctx context.Context, d *harness.Drill) error {
	if err := s.chief.Tune(ctx, s.groups, s.groupOne); err != nil {
		return err
	}
	for range s.rounds {
		ms, err := s.enterLate(ctx)
		if err != nil {
			return err
		}
		d.Say("late entry after %.0f ms", ms)
		if !math.IsNaN(ms) {
			s.timing.Late = append(s.timing.Late, ms)
		}
	}
	d.Check("who comes late hears", fmt.Sprintf("%d of %d", s.rounds, s.rounds), fmt.Sprint(len(s.timing.Late)),
		len(s.timing.Late) == s.rounds)
	return nil
}

// enterLate has the officer begin to listen 800 ms into the chief's sentence, and returns the time to the
// first sound. All times are ms of the monotonic clock.
func (s *oneSiteDrill) enterLate(ctx context.Context) (float64, error) {
	if err := s.officer.Tune(ctx, s.groups); err != nil { // listens to no group
		return 0, err
	}
	at, err := s.chief.NextSentence(ctx)
	if err != nil {
		return 0, err
	}
	harness.SleepUntil(ctx, at-harness.LeadTime)
	if err := s.chief.Page.MouseDown(ctx, "ptt"); err != nil {
		return 0, err
	}
	harness.SleepUntil(ctx, at+800)
	before := peer.Monotonic()
	if err := s.officer.Page.Click(ctx, "group-"+s.groupOne.String()+"-listen"); err != nil {
		return 0, err
	}
	harness.SleepUntil(ctx, at+s.chief.Says.Seconds()*1000)
	if err := s.chief.Page.MouseUp(ctx, "ptt"); err != nil {
		return 0, err
	}
	return s.firstSound(ctx, before)
}

// firstSound returns the time from the click to the first sound in any receive slot, or NaN.
func (s *oneSiteDrill) firstSound(ctx context.Context, before float64) (float64, error) {
	events, err := s.officer.Page.Events(ctx)
	if err != nil {
		return 0, err
	}
	clicked := math.NaN()
	for _, e := range events {
		if e.What == "click" && e.At >= before-5 && e.ID == "group-"+s.groupOne.String()+"-listen" {
			clicked = e.At
			break
		}
	}
	first := math.NaN()
	slots, err := s.officer.Slots(ctx, harness.Mark{At: before})
	for _, c := range slots {
		if len(c.Sound.Samples) > 0 && !(c.Begin > first) { // negated, since first is NaN at the start
			first = c.Begin
		}
	}
	return first - clicked, err
}

// presses measures more access times (from the press to the grant of the floor), until there are enough
// for a percentile. It does not judge the speech.
func (s *oneSiteDrill) presses(ctx context.Context, d *harness.Drill) error {
	if err := errors.Join(s.chief.Tune(ctx, s.groups, s.groupOne), s.officer.Tune(ctx, s.groups, s.groupOne)); err != nil {
		return err
	}
	// The chief has just talked. A page that still shows it would show no change at the next press.
	harness.Sleep(ctx, time.Second)
	for i := range 2 * s.rounds {
		who := []*harness.Station{s.chief, s.officer}[i%2]
		listener := []*harness.Station{s.officer, s.chief}[i%2]
		from := peer.Monotonic()
		if err := who.Page.MouseDown(ctx, "ptt"); err != nil {
			return err
		}
		harness.SleepUntil(ctx, from+400+d.Rand.Float64()*200)
		to := peer.Monotonic()
		if err := who.Page.MouseUp(ctx, "ptt"); err != nil {
			return err
		}
		harness.SleepUntil(ctx, to+500)
		if _, err := d.Access(ctx, who, []*harness.Station{listener}, from, to, &s.timing); err != nil {
			return err
		}
	}
	return nil
}
