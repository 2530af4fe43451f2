package sites

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// Each site has two consoles: s.Talker talks, s.Ear listens.
// s.Listen and ListenFor start a new count of the packets that arrive. SpeakAside speaks in the background.

// The indexes of the sites. The province is the group's home, so its talker wins a tie.
const provinceIndex, countyIndex = 0, 1

const oneSecondOfPackets = 50

// The values of Ask's parameter "emergency".
const (
	ordinaryPress  = false
	emergencyPress = true
)

// newEventsOnly, given as the last known event, opens a WebSocket that replays no earlier events.
const newEventsOnly = -1

// pressAtOnce has a talker at each site press at the same moment. Both are granted the floor at once, and
// only one keeps it.
func (s *twoSiteDrill) pressAtOnce(ctx context.Context, f *twoSiteFigures) error {
	bothGranted := 0
	for range f.rounds {
		s.Listen()
		var pressing errgroup.Group
		var took [2]time.Duration
		var answers [2]talk.Indication
		for i := range 2 {
			pressing.Go(func() (err error) {
				answers[i], took[i], err = s.Ask(ctx, i, ordinaryPress, talk.Granted, talk.Queued)
				return err
			})
		}
		if err := pressing.Wait(); err != nil {
			return fmt.Errorf("both press: %w", err)
		}
		got := [2]talk.Kind{answers[provinceIndex].Kind, answers[countyIndex].Kind}
		began := time.Now()
		for i := range 2 {
			if got[i] == talk.Granted {
				s.recordAccess(f, took[i])
			}
		}
		// A press is queued if its site already knew the other's grant. Over a wire that takes a few ms.
		if got[provinceIndex] == talk.Queued || got[countyIndex] == talk.Queued {
			s.Drill.Say("%s: both pressed, and one of them a moment later: %s and %s", s.Link.Name,
				got[provinceIndex], got[countyIndex])
			s.Drill.Check("one of them has the floor", "one", fmt.Sprint(got), got[provinceIndex] != got[countyIndex])
			if err := errors.Join(s.Release(ctx), harness.Pause(ctx, 1500*time.Millisecond)); err != nil {
				return err
			}
			continue
		}
		bothGranted++
		awaitSpeech := s.SpeakAside(provinceIndex, 2*time.Second)
		in, err := s.Talker[countyIndex].Await(ctx, 3*time.Second, talk.Revoked)
		if err != nil {
			awaitSpeech()
			return fmt.Errorf("the county's talker keeps the floor beside the home site's: %w; %s", err,
				s.Talker[countyIndex].Events())
		}
		s.Drill.Check("why the loser stops", "other_site", in.Cause, in.Cause == "other_site")
		s.Drill.Say("%s: both pressed; the loser was told %.0f ms later", s.Link.Name, time.Since(began).Seconds()*1000)
		s.Notes[answers[countyIndex].Burst] = "other_site" // the cause of its end that checkRecordings expects
		awaitSpeech()
		if err := s.Release(ctx); err != nil {
			return err
		}
		harness.Sleep(ctx, 1500*time.Millisecond)
	}
	if s.Link.Name != "wired" {
		s.Drill.Check("grants of two sites meet over a satellite", "each time", fmt.Sprintf("%d of %d", bothGranted, f.rounds),
			bothGranted == f.rounds)
	}
	return nil
}

// emergency has the county start an emergency call while the province talks. The grant must come at once, and
// the province's talker must stop.
func (s *twoSiteDrill) emergency(ctx context.Context, f *twoSiteFigures) error {
	s.Listen()
	if err := s.Press(ctx, provinceIndex); err != nil {
		return err
	}
	awaitSpeech := s.SpeakAside(provinceIndex, 2*time.Second)
	harness.Sleep(ctx, time.Second)
	_, took, err := s.Ask(ctx, countyIndex, emergencyPress, talk.Granted)
	if err != nil {
		return fmt.Errorf("an emergency: %w", err)
	}
	s.recordAccess(f, took)
	in, err := s.Talker[provinceIndex].Await(ctx, 3*time.Second, talk.Revoked)
	if err != nil {
		return fmt.Errorf("the province's talker goes on: %w", err)
	}
	s.Drill.Check("why who talked stops for an emergency at the other site", "other_site", in.Cause,
		in.Cause == "other_site")
	awaitSpeech()
	s.Listen()
	n := len(s.Speak(countyIndex, oneSecondOfPackets))
	harness.Sleep(ctx, 800*time.Millisecond)
	s.Drill.Check("an emergency is heard at the other site", "nearly all packets",
		fmt.Sprintf("%d of %d missing", s.Ear[provinceIndex].Missing(n), n),
		s.Ear[provinceIndex].Missing(n) <= 2)
	if err := errors.Join(s.Talker[countyIndex].Roamer.Release(ctx),
		s.Talker[provinceIndex].Roamer.Release(ctx)); err != nil {
		return err
	}
	if err := s.clearAlarms(ctx); err != nil {
		return err
	}
	return harness.Pause(ctx, 2*time.Second)
}

// clearAlarms ends the emergency like a dispatcher, so that the unit's next press is an ordinary one.
func (s *twoSiteDrill) clearAlarms(ctx context.Context) error {
	admin := s.Pair.Sites[countyIndex].Nodes[0].Admin()
	w, err := admin.Dial(ctx, newEventsOnly)
	if err != nil {
		return err
	}
	defer w.Close()
	return w.Send(map[string]any{"t": "end_emergency", "id": 7, "talk": s.Pair.Group.String()})
}

// loseLink cuts all links between the sites while the province talks. Both talk and write alone, and the
// links return while both talk.
func (s *twoSiteDrill) loseLink(ctx context.Context, f *twoSiteFigures) error {
	s.Listen()
	if err := s.Press(ctx, provinceIndex); err != nil {
		return err
	}
	s.Speak(provinceIndex, oneSecondOfPackets)
	for _, l := range s.Pair.All.Links {
		l.Cut()
	}
	cut := time.Now()
	s.Drill.Say("%s: nothing ties the sites any more", s.Link.Name)
	awaitSpeech := s.SpeakAside(provinceIndex, 3*time.Second)
	harness.Sleep(ctx, 100*time.Millisecond)
	// Press waits until the silent talker of the other site has lost the floor.
	err := s.Press(ctx, countyIndex)
	if err != nil {
		awaitSpeech()
		return fmt.Errorf("the county is not granted: %w", err)
	}
	f.alone = append(f.alone, time.Since(cut).Seconds()*1000)
	s.Drill.Say("%s: the county talks %.0f ms after the cut", s.Link.Name, time.Since(cut).Seconds()*1000)
	s.Ear[countyIndex].ListenFor(s.Known)
	n := len(s.Speak(countyIndex, oneSecondOfPackets))
	harness.Sleep(ctx, 300*time.Millisecond)
	s.Drill.Check("the county hears its own", "0 missing", fmt.Sprint(s.Ear[countyIndex].Missing(n)),
		s.Ear[countyIndex].Missing(n) == 0)
	awaitSpeech()
	if err := s.Release(ctx); err != nil {
		return err
	}
	sent, err := s.writeAlone(ctx)
	if err != nil {
		return err
	}
	harness.Sleep(ctx, time.Until(cut.Add(time.Duration(f.seconds)*time.Second)))
	if err := s.restoreLinks(ctx, f); err != nil {
		return err
	}
	return s.auditMessages(ctx, f, sent)
}

// writeAlone writes messages at both sites while they are separated.
func (s *twoSiteDrill) writeAlone(ctx context.Context) (*delivery.Ledger, error) {
	sent := delivery.New()
	for n := range 20 {
		for i := range 2 {
			text := delivery.Filler(fmt.Sprintf("%s-%d-%d", s.Link.Name, i, n), 60)
			if _, err := s.Pair.Send(ctx, sent, i, text, fusion.Precedence(s.Drill.Rand.IntN(5))); err != nil {
				return nil, err
			}
		}
	}
	return sent, nil
}

// restoreLinks restores the links while both sites talk. In the end both must hear the same talker.
func (s *twoSiteDrill) restoreLinks(ctx context.Context, f *twoSiteFigures) error {
	s.Listen()
	for i := range 2 {
		if err := s.Press(ctx, i); err != nil {
			return fmt.Errorf("alone: %w", err)
		}
	}
	var stop atomic.Bool
	var speaking sync.WaitGroup
	for i := range 2 {
		speaking.Go(func() {
			s.Talker[i].Speak(s.Frames, int(40*time.Second/harness.FrameTime), func(int) bool { return stop.Load() })
		})
	}
	harness.Sleep(ctx, 500*time.Millisecond)
	for _, l := range s.Pair.All.Links {
		l.Heal()
	}
	healedAt := time.Now()
	in, err := s.Talker[countyIndex].Await(ctx, 35*time.Second, talk.Revoked)
	if err == nil {
		f.merges = append(f.merges, time.Since(healedAt).Seconds())
		s.Drill.Say("%s: one talker %.1f s after the link is back (%s)", s.Link.Name, time.Since(healedAt).Seconds(),
			in.Cause)
		s.Drill.Check("why the loser stops when the link is back", "other_site", in.Cause, in.Cause == "other_site")
		s.Ear[countyIndex].ListenFor(s.Known)
		harness.Sleep(ctx, 2*time.Second)
		heard := s.Ear[countyIndex].Count()
		s.Drill.Check("the county hears the province again", "some 100 packets in 2 s", fmt.Sprint(heard), heard > 60)
	}
	stop.Store(true)
	speaking.Wait()
	if err != nil {
		return fmt.Errorf("two talkers are left: %w; %s", err, s.Talker[countyIndex].Events())
	}
	return s.Release(ctx)
}

// auditMessages waits until all messages have arrived, and counts lost and duplicate ones.
func (s *twoSiteDrill) auditMessages(ctx context.Context, f *twoSiteFigures, sent *delivery.Ledger) error {
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := s.Pair.Settled(wait); err != nil {
		s.Pair.Explain(ctx, s.Drill)
		return err
	}
	for i := range 2 {
		found, err := sent.Audit(ctx, s.Pair.Sites[i].Nodes[0].Admin(), delivery.Scope{})
		if err != nil {
			return err
		}
		f.doubled += len(found.Twice)
		f.lost += len(found.Lost)
	}
	return nil
}

// checkRecordings checks the recordings. A burst that was heard live must be at both sites under one ID. A
// burst that lost the floor must say so.
func (s *twoSiteDrill) checkRecordings(ctx context.Context, f *twoSiteFigures) error {
	var bad string
	var all [2]map[fusion.ID]state.Burst
	wait, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	err := s.Pair.Sites[provinceIndex].Await(wait, "the recordings", func() bool {
		now, err := s.Pair.AllBursts(ctx)
		if err != nil {
			bad = err.Error()
			return false
		}
		all, bad = now, ""
		for _, id := range s.Bursts {
			x, y := all[provinceIndex][id], all[countyIndex][id]
			atBoth := !x.ID.IsZero() && !y.ID.IsZero()
			ownAtExactlyOne := (x.Site == 0) != (y.Site == 0) // Site is 0 where the burst was spoken
			if !atBoth || !ownAtExactlyOne {
				bad = fmt.Sprintf("%s: %s at %d, %d ms; %s at %d, %d ms", id, x.EndCause, x.Site, x.Heard, y.EndCause, y.Site, y.Heard)
			}
		}
		for id, cause := range s.Notes {
			// A talker who stopped before the first word has no recording.
			if b := all[countyIndex][id]; !b.ID.IsZero() && (b.EndCause != cause || !b.NotLive) {
				bad = fmt.Sprintf("%s: %+v", id, b)
			}
		}
		return bad == ""
	})
	for _, id := range s.Bursts {
		x, y := all[provinceIndex][id], all[countyIndex][id]
		f.liveBursts++
		equallyLong := min(x.Heard, y.Heard) >= max(x.Heard, y.Heard)*9/10 // Heard is the recorded sound, in ms
		if x.EndCause == "released" && y.EndCause == "released" && equallyLong {
			f.wholeBursts++
		} else { // the link changed during the burst: the rest arrives as a recording
			s.Drill.Say("%s: in pieces: %s, %d ms, and %s, %d ms", s.Link.Name, x.EndCause, x.Heard, y.EndCause,
				y.Heard)
		}
	}
	s.Drill.Check(s.Link.Name+": what was heard live is recorded at both sites under one ID", "all", fmt.Sprint(bad),
		err == nil)
	return nil
}
