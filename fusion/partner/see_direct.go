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

// DeviceMessages has the direct messages of a partner's device.
type DeviceMessages struct {
	Name     string             `json:"name"`
	Messages []DisclosedMessage `json:"messages"`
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
			if list := s.direct(d.Unit, d.At); len(list) > 0 {
				p.Devices = append(p.Devices, DeviceMessages{Name: d.Name, Messages: list})
			}
		}
		return p, cmp.Or(seeErr, listErr, s.err)
	})
}
