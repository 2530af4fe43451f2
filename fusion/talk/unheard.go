package talk

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
)

// unheardTalker is a radio's talker whom the floor has refused or cut off. Somebody who transmits can't be told
// that, so dispatchers are.
type unheardTalker struct {
	name  string
	burst fusion.ID
	at    time.Time
}

// noteUnheard remembers the last such talker from an output of the floor.
func (r *room) noteUnheard(o floor.Output) {
	s := r.seats[o.To]
	if s == nil || s.opt.Net == "" || s.opt.Site != 0 {
		return
	}
	byOtherGateway := r.onAir != nil && r.onAir.info.Net == s.opt.Net
	refused := (o.Type == floor.FloorDeny || o.Type == floor.QueuePositionInfo) && !byOtherGateway
	cutOff := o.Type == floor.FloorRevoke && (o.Revoked == floor.BurstPreempted || o.Revoked == floor.BurstTooLong)
	switch {
	case refused || cutOff:
		r.unheard = unheardTalker{s.name(), o.Burst, time.Now()}
		r.publishSoon()
	case o.Type == floor.FloorGranted && o.Burst == r.unheard.burst: // its speech was kept meanwhile
		r.unheard = unheardTalker{}
	}
}
