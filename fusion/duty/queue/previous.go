package queue

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// Until an upgrade from release 0.4 is confirmed, the record stores no matter, and a plea that is read leaves the queue.
// So taking it gives it a carrier instead, and takes that. This file is deleted after the next release.

// PleasToCarry returns the command that gives the pleas of an item a carrier. It has no parts if none needs one.
func (x QueueItem) PleasToCarry() state.Carrying {
	pleas := slices.DeleteFunc(slices.Clone(x.Parts), func(p QueuePart) bool {
		return p.Kind != Plea || p.Object != MessageObject || p.Over || p.carried || p.mark.IsZero()
	})
	if len(pleas) == 0 {
		return state.Carrying{}
	}
	return carryingLives(pleas[0].about, pleas)
}

// IsCarried reports whether a carrier has had the part.
func (p QueuePart) IsCarried() bool { return p.carried }
