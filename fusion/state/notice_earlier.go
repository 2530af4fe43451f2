package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// MaxEarlier limits how far back the messages of a warning are followed.
const MaxEarlier = 64

// EachEarlier visits the messages that a notice replaces, the latest first. If visit returns true for a
// message, the messages which that one replaces are visited too.
func (v *View) EachEarlier(n Notice, visit func(Notice) (bool, error)) error {
	queue := slices.Clone(n.Replaces)
	for i := 0; i < min(len(queue), MaxEarlier); i++ {
		old, err := v.Notice(queue[i])
		if err != nil && fusion.FaultOf(err) == fusion.NotFound {
			continue // retention has deleted it
		}
		followReplaced := false
		if err == nil {
			followReplaced, err = visit(old)
		}
		if err != nil {
			return err
		}
		for _, id := range old.Replaces {
			if followReplaced && !slices.Contains(queue, id) {
				queue = append(queue, id)
			}
		}
	}
	return nil
}

// AnyEarlier reports whether a notice follows a message that matches.
func (v *View) AnyEarlier(n Notice, matches func(Notice) bool) (found bool, _ error) {
	err := v.EachEarlier(n, func(old Notice) (bool, error) {
		found = found || matches(old)
		return !found, nil
	})
	return found, err
}

// OnlyForNamed reports whether a notice goes only to named people. A change also goes wherever an earlier message
// went, whatever its own audience says.
func (v *View) OnlyForNamed(n Notice) (bool, error) {
	if !n.Audience.NamedOnly {
		return false, nil
	}
	wasWider, err := v.AnyEarlier(n, func(old Notice) bool { return !old.Audience.NamedOnly })
	return !wasWider, err
}
