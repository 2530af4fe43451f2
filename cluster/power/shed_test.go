package power

import (
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// hall notes what people who talk are told.
type hall struct{ told []string }

func (h *hall) Quiet(on bool) {
	if on {
		h.told = append(h.told, "quiet")
	}
}
func (h *hall) Warn(until time.Duration) { h.told = append(h.told, until.String()) }

func TestSpeechEndsBeforeTheNodeStops(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h, began := &hall{}, time.Now()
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
			t.Error("it gives up before it has looked")
		}
		err := s.Run(t.Context(), h, func() bool { return time.Since(began) < 20*time.Second })
		if !errors.Is(err, ErrEmpty) || !s.Ending() || time.Since(began) < 20*time.Second {
			t.Errorf("%v after %v", err, time.Since(began))
		}
		if !slices.Equal(seen, []string{"text_only"}) || h.told[0] != "8s" || h.told[1] != "quiet" {
			t.Errorf("%q, %q", seen, h.told)
		}
	})
}
