package api

import (
	"slices"
	"testing"
	"time"
)

func TestACrowdIsSentAwayInTurns(t *testing.T) {
	all := make([]int, maxSockets)
	for i := range all {
		all[i] = i
	}
	talks := func(i int) bool { return i >= len(all)-10 }
	list := turns(all, talks, false)
	if first, second := list[0], list[1]; first.pause != 0 || !slices.Equal(first.clients, all[len(all)-10:]) || second.pause != headStart {
		t.Errorf("those who talk have no head start: %v, then %v", first, second)
	}
	var gone []int
	var took time.Duration
	for _, one := range list {
		gone, took = append(gone, one.clients...), took+one.pause
	}
	if slices.Sort(gone); !slices.Equal(gone, all) || took > 5*time.Second {
		t.Errorf("%d of %d clients are sent away, in %v", len(gone), len(all), took)
	}
	if got := turns(all[:20], talks, false); len(got) != 4 || got[0].pause != 0 || got[1].pause != turnPause {
		t.Errorf("20 clients of whom none talks: %v", got)
	}
	if got := turns(all[len(all)-maxAtOnce:], talks, false); len(got) != 1 {
		t.Errorf("a few clients: %v", got)
	}
	if got := turns(all, talks, true); len(got) != 1 {
		t.Errorf("%d turns without another node", len(got))
	}
}
