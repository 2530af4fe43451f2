package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
)

const (
	unheardShownFor = 3 * time.Minute
	maxUnheard      = 32
)

// unheardTalker is a radio's talker whom the floor has refused or cut off. A radio that transmits can't
// receive the refusal, so dispatchers are shown the talker's name instead.
type unheardTalker struct {
	name  string
	burst fusion.ID
	at    time.Time
}

// noteUnheard updates the room's unheard talkers from an output of the floor.
func (r *room) noteUnheard(o floor.Output) {
	s := r.seats[o.To]
	radioOfThisSite := s != nil && s.opt.Net != "" && !s.representsSite()
	if !radioOfThisSite {
		return
	}
	byOtherGateway := r.onAir != nil && r.onAir.info.Net == s.opt.Net // the same radio net is heard already
	refused := (o.Type == floor.FloorDeny || o.Type == floor.QueuePositionInfo) && !byOtherGateway
	cutOff := o.Type == floor.FloorRevoke && (o.Revoked == floor.BurstPreempted || o.Revoked == floor.BurstTooLong)
	sameBurst := func(t unheardTalker) bool { return t.burst == o.Burst }
	switch {
	case refused || cutOff:
		kept := slices.DeleteFunc(r.unheard, sameBurst)
		surplus := max(0, len(kept)+1-maxUnheard)
		r.unheard = append(kept[surplus:], unheardTalker{s.name(), o.Burst, time.Now()})
		r.publishSoon()
	case o.Type == floor.FloorGranted: // the speech was buffered during the wait, and is heard after all
		r.unheard = slices.DeleteFunc(r.unheard, sameBurst)
	}
}

// recentlyUnheard returns the names of the unheard talkers, the latest first, and the time of the latest.
func (r *room) recentlyUnheard() (names []string, last time.Time) {
	for _, t := range slices.Backward(r.unheard) {
		if time.Since(t.at) < unheardShownFor && !slices.Contains(names, t.name) {
			names = append(names, t.name)
			last = r.unheard[len(r.unheard)-1].at
		}
	}
	return names, last
}
