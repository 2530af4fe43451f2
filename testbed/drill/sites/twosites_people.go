package sites

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// realDevices has a real console in Chromium and a real field terminal at each site talk over the satellite.
// The sound that comes out of the devices is judged.
func (s *twoSiteDrill) realDevices(ctx context.Context, f *twoSiteFigures) error {
	if s.Link.Name == "wired" {
		return nil
	}
	if err := s.consoles(ctx, f); err != nil {
		return err
	}
	return s.terminals(ctx)
}

// consoles has a console at each site talk to the other, and measures the delays.
func (s *twoSiteDrill) consoles(ctx context.Context, f *twoSiteFigures) error {
	defer s.Drill.Part()() // on return, stops all that this function has started
	var stations [2]*harness.Station
	for i, x := range s.Pair.Sites {
		n := x.Nodes[0]
		unit := fusion.NewNumber(fusion.Site(i+1), 131)
		account, err := harness.AddUser(ctx, n.Server, n.Admin(), "watch", unit, fusion.UnitRole)
		if err != nil {
			return err
		}
		if stations[i], err = s.Drill.NewConsole(ctx, n.Server, fmt.Sprint("console-", i+1),
			[]string{"dispatcher", "commander"}[i], unit, account); err != nil {
			return err
		}
		if err := stations[i].Tune(ctx, []fusion.Number{s.Pair.Group}, s.Pair.Group); err != nil {
			return err
		}
	}
	var t harness.Timing
	for range f.rounds {
		for i := range stations {
			if err := s.Drill.SayTo(ctx, "two sites", stations[i], []*harness.Station{stations[1-i]}, nil, &t); err != nil {
				return err
			}
		}
	}
	for i := range stations { // checkRecordings uses these bursts to find what was lost between the sites
		bursts, err := s.Pair.Bursts(ctx, i)
		if err != nil {
			return err
		}
		for id, b := range bursts {
			spokenHere := b.Site == 0
			if b.Talker == stations[i].Unit && spokenHere {
				s.Bursts = append(s.Bursts, id)
			}
		}
	}
	f.mouthToEar = append(f.mouthToEar, t.Mouth...)
	f.consoleAccess = append(f.consoleAccess, t.Access...)
	s.Drill.Say("%s: from microphone to loudspeaker %.0f ms (median), from the key to the sign that one may talk "+
		"%.0f ms", s.Link.Name, harness.P50(t.Mouth), harness.P50(t.Access))
	return nil
}

// terminals checks that the field terminals of the two sites hear each other.
func (s *twoSiteDrill) terminals(ctx context.Context) error {
	defer s.Drill.Part()()
	var outposts [2]*harness.Outpost
	for i, x := range s.Pair.Sites {
		t, err := s.Drill.NewTerminal(ctx, fmt.Sprint("field-", i+1), fusion.NewNumber(fusion.Site(i+1), 813))
		if err != nil {
			return err
		}
		outposts[i] = &harness.Outpost{Home: x, Group: s.Pair.Group, Field: t}
		if err = outposts[i].Admit(ctx, t, "shaoka"); err == nil { // a name: 哨卡, sentry post
			err = t.Live(ctx)
		}
		if err != nil {
			return fmt.Errorf("the field terminal of site %d: %w", i+1, err)
		}
	}
	for i, o := range outposts {
		burst, err := o.Field.Speak(ctx, o.Group)
		if err != nil {
			return err
		}
		// The terminal's loudspeaker is a command that writes heard.raw. It ends when no more sound comes.
		harness.Sleep(ctx, 4*time.Second)
		heard, err := harness.HumIn(filepath.Join(outposts[1-i].Field.Dir, "heard.raw"))
		want := burst.Seconds - burst.Unsent - 0.4 // seconds of the talker's hum, less a tolerance
		s.Drill.Check(fmt.Sprintf("the field terminal of site %d is heard by that of the other", i+1),
			fmt.Sprintf("≥ %.2f s of its hum", want), fmt.Sprintf("%.2f s, %v", heard, err),
			burst.Granted && want > 0.5 && heard >= want)
	}
	return nil
}

// awaitLateBursts waits until each site has the bursts of the other that it did not hear completely live.
func (s *twoSiteDrill) awaitLateBursts(ctx context.Context, f *twoSiteFigures) error {
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	missed, arrived := 0, 0
	var problem string
	err := s.Pair.Sites[0].Await(wait, "the bursts that were not heard live", func() bool {
		all, err := s.Pair.AllBursts(wait)
		if err != nil {
			return false
		}
		missed, arrived, problem = 0, 0, ""
		for i := range all {
			for id, b := range all[i] {
				spokenHere := b.Site == 0 && int(b.Talker.Site()) == i+1 && !b.Late
				if !spokenHere {
					continue
				}
				switch remote, known := all[1-i][id]; {
				case !known:
					missed++
					problem = fmt.Sprintf("%s of site %d is not known at the other", id, i+1)
				case remote.Late: // not fully heard live there
					missed++
					if remote.Arrived > 0 { // the time when its audio came
						arrived++
					} else {
						problem = fmt.Sprintf("%s of site %d is on its way", id, i+1)
					}
				}
			}
		}
		return arrived == missed
	})
	f.unheard, f.delivered = f.unheard+missed, f.delivered+arrived
	s.Drill.Say("%s: %d bursts were not heard live at the other site, or not all of them; %d have come there %s",
		s.Link.Name, missed, arrived, problem)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return nil // the figures show it
	}
	return err
}
