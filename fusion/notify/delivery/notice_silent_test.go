package delivery_test

import (
	"crypto/ed25519"
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/warning"
)

// update replaces a warning some milliseconds after the last command.
func (s *site) update(old state.Notice, after uint64) state.Notice {
	s.seq += after
	return s.replace(old, warning.Update)
}

func (s *site) replace(old state.Notice, kind warning.Kind) state.Notice {
	w := old.Warning.Warning
	w.Kind, w.Refers = kind, []warning.ID{w.ID}
	w.ID.Identifier, w.ID.Sent = w.ID.Identifier+"+", w.ID.Sent.Add(1e9)
	s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	n, err := rulebook.Current.View(s).Notice(state.NoticeID(w))
	if err != nil || len(n.Replaces) == 0 {
		s.t.Fatalf("the update replaces %v: %v", n.Replaces, err)
	}
	return n
}

func TestASiteThatLacksAWarningStaysNamedWhenTheWarningIsUpdated(t *testing.T) {
	s := newSite(t)
	s.do(command.PeerSet,
		state.Peer{Site: 2, Name: "乙镇", Parent: 1, CA: []byte{1}, Key: make([]byte, ed25519.PublicKeySize)})
	n := s.warn()
	for _, step := range []struct {
		after uint64
		want  string
	}{{5000, "[]"}, {40_000, "[乙镇]"}, {2000, "[乙镇]"}} {
		n = s.update(n, step.after)
		live := delivery.Live{Now: n.At + 1000, CutOff: map[fusion.Site]bool{}}
		summary, err := delivery.NewReader(rulebook.Current.View(s), live).Notice(n)
		var names []string
		for _, u := range summary.Unreached {
			names = append(names, u.Name)
		}
		if got := fmt.Sprint(names); got != step.want || err != nil {
			t.Errorf("an update after %d ms names %s, want %s: %v", step.after, got, step.want, err)
		}
	}
}
