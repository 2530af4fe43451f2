package power

import (
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// fakeTalks records the calls of a Shedder.
type fakeTalks struct{ calls []string }

func (f *fakeTalks) Quiet(on bool) {
	if on {
		f.calls = append(f.calls, "quiet")
	}
}
func (f *fakeTalks) Warn(until time.Duration) { f.calls = append(f.calls, until.String()) }

func TestSpeechEndsBeforeTheNodeStops(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		talks, began := &fakeTalks{}, time.Now()
		var s *Shedder
		var seen []string
		state := func() State { // it is read each half second
			st := State{Known: true, OnBattery: true, Charge: 14, Runtime: -1}
			if time.Since(began) > 9*time.Second {
				st.Charge = 7
			} else if time.Since(began) > 0 {
				seen = s.Degraded()
			}
			return st
		}
		s = NewShedder(state, Ladder{Text: 15, Stop: 8, Notice: 8 * time.Second}, slog.New(slog.DiscardHandler))
		if s.Ending() || len(s.Degraded()) != 0 {
			t.Error("the Shedder is degraded before its first reading")
		}
		err := s.Run(t.Context(), talks, func() bool { return time.Since(began) < 20*time.Second })
		if !errors.Is(err, ErrEmpty) || !s.Ending() || time.Since(began) < 20*time.Second {
			t.Errorf("%v after %v", err, time.Since(began))
		}
		if !slices.Equal(seen, []string{"text_only"}) || talks.calls[0] != "8s" || talks.calls[1] != "quiet" {
			t.Errorf("%q, %q", seen, talks.calls)
		}
	})
}
