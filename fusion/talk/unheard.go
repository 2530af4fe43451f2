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

// unheardTalker is a radio's talker whom the floor has refused or cut off. Somebody who transmits can't be told
// that, so dispatchers are.
type unheardTalker struct {
	name  string
	burst fusion.ID
	at    time.Time
}

// noteUnheard remembers such a talker from an output of the floor.
func (r *room) noteUnheard(o floor.Output) {
	s := r.seats[o.To]
	if s == nil || s.opt.Net == "" || s.opt.Site != 0 {
		return
	}
	byOtherGateway := r.onAir != nil && r.onAir.info.Net == s.opt.Net
	refused := (o.Type == floor.FloorDeny || o.Type == floor.QueuePositionInfo) && !byOtherGateway
	cutOff := o.Type == floor.FloorRevoke && (o.Revoked == floor.BurstPreempted || o.Revoked == floor.BurstTooLong)
	sameBurst := func(t unheardTalker) bool { return t.burst == o.Burst }
	switch {
	case refused || cutOff:
		kept := slices.DeleteFunc(r.unheard, sameBurst)
		r.unheard = append(kept[max(0, len(kept)+1-maxUnheard):], unheardTalker{s.name(), o.Burst, time.Now()})
		r.publishSoon()
	case o.Type == floor.FloorGranted: // its speech was kept meanwhile
		r.unheard = slices.DeleteFunc(r.unheard, sameBurst)
	}
}

// recentlyUnheard returns the names of such talkers, the latest first, and the time of that one.
func (r *room) recentlyUnheard() (names []string, last time.Time) {
	for _, t := range slices.Backward(r.unheard) {
		if time.Since(t.at) < unheardShownFor && !slices.Contains(names, t.name) {
			names, last = append(names, t.name), r.unheard[len(r.unheard)-1].at
		}
	}
	return names, last
}
