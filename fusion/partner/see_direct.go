package partner

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// directAge is how long a direct message is shown.
const directAge = state.Millis(24 * 3600e3)

// direct lists what was written to one of the partner's units alone, and what that unit wrote to the duty room.
// It needs no disclosure: whoever writes to a partner means it to read that.
func (s *survey) direct(unit fusion.Number, made state.Millis) (list []DisclosedMessage) {
	since := max(made, s.now-directAge) // the number may have been another's
	messages, err := s.view.Messages(state.MessageFilter{With: unit, Since: since, Limit: MaxMessages})
	s.note(err)
	for _, m := range slices.Backward(messages) {
		if (m.From == unit && m.DutyRoom) || slices.Equal(m.To, []fusion.Number{unit}) {
			list = append(list, s.message(m, fusion.ID{}))
		}
	}
	return list
}

// Preview is a partner's picture, and what only its single devices get.
type Preview struct {
	Picture
	Devices []DeviceMessages `json:"devices,omitempty"`
}

// DeviceMessages has what only one of a partner's devices gets.
type DeviceMessages struct {
	Name string `json:"name"`
	// Groups names the temporary groups that it is a member of.
	Groups   []string           `json:"groups,omitempty"`
	Messages []DisclosedMessage `json:"messages"` // its direct ones, and those of these groups
}

// Preview returns all that a partner and its devices may see now, for a dispatcher.
func (g *Gate) Preview(partner fusion.ID) (Preview, error) {
	return state.Look(g.record, func(v *state.View) (Preview, error) {
		now := state.MillisOf(g.now())
		sight, seeErr := See(v, partner, now)
		devices, listErr := v.TAKDevices()
		s, p := &survey{Sight: sight, view: v, now: now}, Preview{Picture: sight.Picture}
		for _, d := range devices {
			if d.Partner != partner {
				continue
			}
			if x := s.onlyFor(d); len(x.Messages)+len(x.Groups) > 0 {
				p.Devices = append(p.Devices, x)
			}
		}
		return p, cmp.Or(seeErr, listErr, s.err)
	})
}

func (s *survey) onlyFor(d state.TAKDevice) DeviceMessages {
	x := DeviceMessages{Name: d.Name, Messages: append([]DisclosedMessage{}, s.direct(d.Unit, d.At)...)}
	if groups, err := s.view.MembershipsOf(d.Unit); !s.note(err) || len(groups) == 0 {
		return x
	}
	sight, err := seeAs(s.view, d, s.now)
	s.note(err)
	for _, g := range sight.Picture.Groups {
		if sight.Added[g.ID] {
			x.Groups = append(x.Groups, g.Name)
		}
	}
	for _, m := range sight.Picture.Messages {
		if sight.Added[m.Group] {
			x.Messages = append(x.Messages, m)
		}
	}
	slices.SortStableFunc(x.Messages, func(a, b DisclosedMessage) int { return cmp.Compare(a.At, b.At) })
	return x
}
