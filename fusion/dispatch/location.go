package dispatch

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Locations takes reports of where units are.
type Locations struct{ commit *Committer }

// earliestFix is in 1973. Any time in seconds is below it.
const earliestFix state.Millis = 1e11

// Report sets where a unit is. The unit itself may do that, or a dispatcher who was told. A time of 0 means
// now.
func (l *Locations) Report(ctx context.Context, a *Actor, id fusion.ID, f state.Fix) error {
	switch {
	case f.Unit != a.Unit.Number && !a.May(identity.TalkAnywhere):
		return fusion.E(fusion.NotAllowed, "not_yours", "unit %s is another one", f.Unit)
	case input.NoFix(f.Lat, f.Lon):
		return fusion.E(fusion.BadRequest, "no_fix", "0, 0 is no location: the receiver hasn't found satellites yet")
	case f.At > 0 && f.At < earliestFix:
		return fusion.E(fusion.BadRequest, "bad_time",
			"at must be in milliseconds since 1970, but %d looks like seconds", f.At)
	}
	f.Exercise = "" // a client doesn't choose the exercise's mark
	return l.commit.Propose(ctx, a, id, command.FixSet, f)
}

// FixesOf lists the known locations of some units, by number.
func FixesOf(v *state.View, units []fusion.Number) (list []state.Fix, _ error) {
	slices.Sort(units)
	for _, n := range slices.Compact(units) {
		if f, err := v.Fix(n); err == nil {
			list = append(list, f)
		} else if fusion.FaultOf(err) != fusion.NotFound {
			return nil, err
		}
	}
	return list, nil
}
