package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// people has a real console in Chromium and a real field terminal at each site talk over the satellite. The
// sound that comes out of the devices is judged.
func (s *twoSiteTalk) people(ctx context.Context, a *twoSiteFigures) error {
	if s.r.name == "wired" {
		return nil
	}
	if err := s.consoles(ctx, a); err != nil {
		return err
	}
	return s.terminals(ctx)
}

func (s *twoSiteTalk) consoles(ctx context.Context, a *twoSiteFigures) error {
	defer s.d.part()()
	var at [2]*station
	for i, x := range s.u.sites {
		n := x.Nodes[0]
		unit := fusion.NewNumber(fusion.Site(i+1), 131)
		account, err := addUser(ctx, n.Server, n.Admin(), "watch", unit, fusion.UnitRole)
		if err != nil {
			return err
		}
		if at[i], err = s.d.newConsole(ctx, n.Server, fmt.Sprint("console-", i+1), []string{"dispatcher", "commander"}[i], unit, account); err != nil {
			return err
		}
		if err := at[i].tune(ctx, []fusion.Number{s.u.group}, s.u.group); err != nil {
			return err
		}
	}
	var t timing
	for range a.rounds {
		for i := range at {
			if err := s.d.sayTo(ctx, "two sites", at[i], []*station{at[1-i]}, nil, &t); err != nil {
				return err
			}
		}
	}
	for i := range at { // account uses their recordings to find what was lost between the sites
		said, err := s.u.bursts(ctx, i)
		if err != nil {
			return err
		}
		for id, b := range said {
			if b.Talker == at[i].unit && b.Site == 0 {
				s.bursts = append(s.bursts, id)
			}
		}
	}
	a.ear, a.key = append(a.ear, t.mouth...), append(a.key, t.access...)
	s.d.say("%s: from microphone to loudspeaker %.0f ms (median), from the key to the sign that one may talk %.0f ms", s.r.name, p50(t.mouth), p50(t.access))
	return nil
}

// terminals checks that the field terminals of the two sites hear each other.
func (s *twoSiteTalk) terminals(ctx context.Context) error {
	defer s.d.part()()
	var at [2]*outpost
	for i, x := range s.u.sites {
		t, err := s.d.newTerminal(ctx, fmt.Sprint("field-", i+1), fusion.NewNumber(fusion.Site(i+1), 813))
		if err != nil {
			return err
		}
		at[i] = &outpost{home: x, group: s.u.group, field: t}
		if err = at[i].admit(ctx, t, "shaoka"); err == nil {
			err = t.live(ctx)
		}
		if err != nil {
			return fmt.Errorf("the field terminal of site %d: %w", i+1, err)
		}
	}
	for i, o := range at {
		said, err := o.field.speak(ctx, o.group)
		if err != nil {
			return err
		}
		// The loudspeaker's command ends when no sound comes.
		sleep(ctx, 4*time.Second)
		heard, err := humIn(filepath.Join(at[1-i].field.dir, "heard.raw"))
		want := said.Seconds - said.Unsent - 0.4
		s.d.check(fmt.Sprintf("the field terminal of site %d is heard by that of the other", i+1), fmt.Sprintf("≥ %.2f s of its hum", want), fmt.Sprintf("%.2f s, %v", heard, err),
			said.granted && want > 0.5 && heard >= want)
	}
	return nil
}

// late waits until each site has the bursts of the other that it did not hear completely live.
func (s *twoSiteTalk) late(ctx context.Context, a *twoSiteFigures) error {
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	missed, came := 0, 0
	var odd string
	err := s.u.sites[0].Await(wait, "the bursts that were not heard live", func() bool {
		all, err := s.u.allBursts(wait)
		if err != nil {
			return false
		}
		missed, came, odd = 0, 0, ""
		for i := range all {
			for id, b := range all[i] {
				if b.Site != 0 || int(b.Talker.Site()) != i+1 || b.Late {
					continue
				}
				switch there, known := all[1-i][id]; {
				case !known:
					missed++
					odd = fmt.Sprintf("%s of site %d is not known at the other", id, i+1)
				case there.Late:
					if missed++; there.Arrived > 0 {
						came++
					} else {
						odd = fmt.Sprintf("%s of site %d is on its way", id, i+1)
					}
				}
			}
		}
		return came == missed
	})
	a.unheard, a.delivered = a.unheard+missed, a.delivered+came
	s.d.say("%s: %d bursts were not heard live at the other site, or not all of them; %d have come there %s", s.r.name, missed, came, odd)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return nil // the figures show it
	}
	return err
}
