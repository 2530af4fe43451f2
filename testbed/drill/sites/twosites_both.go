package sites

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/internet"
)

// Index 0 is the province and 1 the county. Each has two consoles: s.Talker talks, s.Ear listens.

// satellite is the name of the second link between two sites that also have a wire.
const satellite = "satellite"

// overBoth connects the two sites by a wire and by a satellite. It cuts the wire while people talk, then the
// satellite too, and then restores both.
func overBoth(ctx context.Context, d *harness.Drill, f *twoSiteFigures) error {
	wire, sat := harness.SiteLinks()[0], harness.SiteLinks()[1]
	u, err := d.StartSites(ctx, "both", federation.Config{Places: []federation.Place{
		{Number: 1, Name: "省", Nodes: 3, Up: sat.Up.Rate, Down: sat.Down.Rate},
		{Number: 2, Name: "县", Nodes: 1, Up: sat.Down.Rate, Down: sat.Up.Rate},
	}, Ties: []federation.Tie{
		{Name: harness.TieName, From: 1, To: 2, Bearer: internet.Name, Up: wire.Up, Down: wire.Down},
		{Name: satellite, From: 1, To: 2, Bearer: f.satelliteBearer, Up: sat.Up, Down: sat.Down},
	}})
	if err != nil {
		return err
	}
	people, err := d.NewTwoSiteTalk(ctx, u, harness.SiteLink{Name: "wire and satellite"})
	if err != nil {
		return err
	}
	s := &twoSiteDrill{people}
	if err := s.bothReady(ctx); err != nil {
		return err
	}
	return harness.InTurnWith(ctx, f, s.loseWire, s.loseLink, s.awaitLateBursts, s.checkRecordings)
}

// bothReady waits until the sites hear each other live and have two links.
func (s *twoSiteDrill) bothReady(ctx context.Context) error {
	if err := s.AwaitLive(ctx); err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return s.Pair.Sites[1].Await(wait, "a wire and a satellite", func() bool {
		list, err := s.Pair.States(wait, 1)
		if err != nil || len(list) != 1 {
			return false
		}
		bearers := 0
		for _, l := range list[0].Links {
			if l.Ready && l.Down == 0 { // Down is the time when the link broke
				bearers++
			}
		}
		return bearers >= 2
	})
}

// loseWire cuts the wire while one site talks, then while the other does. Speech must continue over the
// satellite; the silence in between is measured. The second time the wire stays cut.
func (s *twoSiteDrill) loseWire(ctx context.Context, f *twoSiteFigures) error {
	for i := range 2 {
		if err := s.awaitWireInUse(ctx, i); err != nil {
			return err
		}
		s.Listen()
		if err := s.Press(ctx, i); err != nil {
			return err
		}
		awaitSpeech := s.SpeakAside(i, 6*time.Second)
		harness.Sleep(ctx, 1500*time.Millisecond)
		s.Pair.Wire.Cut()
		cut := time.Now()
		awaitSpeech()
		end := time.Now()
		gap := max(s.Ear[1-i].Silence(cut.Add(-200*time.Millisecond), end),
			s.Talker[1-i].Silence(cut.Add(-200*time.Millisecond), end))
		f.failover = append(f.failover, gap.Seconds()*1000)
		s.Drill.Say("the wire was cut while site %d talked; the other one heard nothing for %.0f ms, then by the "+
			"satellite", i+1, gap.Seconds()*1000)
		if err := errors.Join(s.Talker[i].Roamer.Release(ctx), harness.Pause(ctx, 1500*time.Millisecond)); err != nil {
			return err
		}
		if i == 0 {
			s.Pair.Wire.Heal()
		}
	}
	return nil
}

// awaitWireInUse has a site talk until the other one hears it faster than any satellite link allows.
// i is the index of the site that talks.
func (s *twoSiteDrill) awaitWireInUse(ctx context.Context, i int) error {
	for began := time.Now(); time.Since(began) < time.Minute; {
		const packets, drainTime = 50, 1500 * time.Millisecond
		sent, err := s.Burst(ctx, i, packets, drainTime)
		if err != nil {
			return err
		}
		delaysMS := s.Ear[1-i].Ways(sent)
		satelliteDelayMS := harness.SiteLinks()[1].Up.Delay.Seconds() * 1000
		if len(delaysMS) > len(sent)/2 && harness.P50(delaysMS) < satelliteDelayMS {
			return nil
		}
	}
	return fmt.Errorf("site %d is not heard by the wire, though it is there", i+1)
}
