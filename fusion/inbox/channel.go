package inbox

import (
	"maps"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// byText is the author of what a device without a user does.
const byText = "text reply"

// Carrier returns the Person for a unit that carries a handset or a mobile, and is reached through a gateway.
func (s *Service) Carrier(unit fusion.Number, gateway string) Person {
	person := s.As(func(v *state.View) (*dispatch.Actor, error) {
		return dispatch.ForUnit(v, unit, byText, fusion.ID{}.Derive(gateway), "")
	})
	return func(v *state.View) (*dispatch.Visibility, error) {
		vis, err := person(v)
		if err != nil {
			return nil, err
		}
		// Anybody may join an open group, but its order is for its members, and a text doesn't say whose it is.
		maps.DeleteFunc(vis.Groups, func(group fusion.Number, _ bool) bool { return v.IsOthersGroup(group, unit) })
		return vis, nil
	}
}

// Listener returns the Person for a unit that gets some groups by a channel, whether it is a member or not.
func Listener(unit fusion.Number, groups ...fusion.Number) Person {
	return func(*state.View) (*dispatch.Visibility, error) { return listener(unit, groups...), nil }
}

func listener(unit fusion.Number, groups ...fusion.Number) *dispatch.Visibility {
	a := &dispatch.Actor{User: state.User{Name: byText}, Unit: state.Unit{Number: unit}}
	vis := &dispatch.Visibility{Actor: a, Groups: make(map[fusion.Number]bool)}
	for _, n := range groups {
		vis.Groups[n] = true
	}
	return vis
}

// OpenIn lists the open orders, flash messages and messages to be confirmed of a group or a unit, the oldest first. It
// is for a reader who gives no receipts, such as a partner.
func OpenIn(v *state.View, to fusion.Number, now state.Millis) ([]Item, error) {
	s := new(Reader).survey(v, listener(0, to), Device{Only: to}, now)
	return s.finish(s.heededItems())
}
