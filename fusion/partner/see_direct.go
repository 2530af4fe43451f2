package partner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// direct lists what was written to one of the partner's units, and what that unit wrote to the duty room.
// It needs no disclosure: whoever writes to a partner means it to read that.
func (s *survey) direct(unit fusion.Number, made state.Millis) []DisclosedMessage {
	disclosed := func(messages []state.Message) (list []DisclosedMessage) {
		for _, m := range messages {
			isOwn := (m.From == unit && m.DutyRoom) || slices.Contains(m.To, unit)
			if isOwn && m.At >= made { // the number may have been another's
				list = append(list, s.message(m, fusion.ID{}))
			}
		}
		return list
	}
	open := s.openIn(unit)
	recent, err := state.Collect(s.view.AllMessages(state.MessageFilter{With: unit, Since: s.now - inbox.Lifetime}))
	s.note(err)
	slices.Reverse(recent)
	return s.fit(disclosed(slices.Concat(open.orders, open.later, open.others)), disclosed(recent))
}

// ordersToDevices lists the standing orders in the temporary groups of the partner's devices, and the call-offs,
// which their leader must know of.
func (s *survey) ordersToDevices() (list []DisclosedMessage) {
	since := map[fusion.Number]state.Millis{}
	for _, d := range s.devices {
		if d.Partner != s.Partner.ID {
			continue
		}
		for _, x := range d.Added {
			if _, noMember := s.view.Member(x.Group, d.Unit); s.note(noMember) {
				since[x.Group] = min(cmp.Or(since[x.Group], x.At), x.At)
			}
		}
	}
	for _, n := range slices.Sorted(maps.Keys(since)) {
		open := s.openIn(n)
		for _, m := range slices.Concat(open.orders, open.later, open.others) {
			if x := s.groupMessage(m, fusion.ID{}); m.At >= since[n] && (x.Order || !x.CallsOff.IsZero()) {
				x.Text = "（发给你方在临时组内的设备）" + x.Text // "to your devices in a temporary group"
				list = append(list, x)
			}
		}
	}
	return list
}

func byTime(a, b DisclosedMessage) int { return cmp.Compare(a.At, b.At) }

// Preview is a partner's picture, and what only its single devices get.
type Preview struct {
	Picture
	Devices []DevicePreview `json:"devices,omitempty"` // what single devices get
}

// DevicePreview has what only one of a partner's devices gets.
type DevicePreview struct {
	Name string `json:"name"` // the device's name
	// Groups names the temporary groups that it is a member of.
	Groups   []string           `json:"groups,omitempty"`
	Messages []DisclosedMessage `json:"messages"` // its direct ones, and those of these groups
	// Locations and Alerts are those of its rescues that the partner's picture lacks.
	Locations []DisclosedLocation `json:"locations,omitempty"`
	Alerts    []DisclosedAlert    `json:"alerts,omitempty"` // the calls for help of its rescues
	// Warnings are the open warnings and call lists that have it as a recipient, unless the picture has them.
	Warnings []DisclosedWarning `json:"warnings,omitempty"`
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
			if x := s.onlyFor(d); len(x.Messages)+len(x.Groups)+len(x.Warnings) > 0 {
				p.Devices = append(p.Devices, x)
			}
		}
		return p, cmp.Or(seeErr, listErr, s.err)
	})
}

func (s *survey) onlyFor(d state.TAKDevice) DevicePreview {
	x := DevicePreview{Name: d.Name, Messages: append([]DisclosedMessage{}, s.direct(d.Unit, d.At)...)}
	x.Warnings = slices.DeleteFunc(s.noticesTo(d), func(w DisclosedWarning) bool {
		return slices.Contains(s.Picture.Warnings, w)
	})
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
	slices.SortStableFunc(x.Messages, byTime)
	x.Locations = slices.DeleteFunc(sight.Picture.Locations, func(l DisclosedLocation) bool {
		return slices.Contains(s.Picture.Locations, l)
	})
	x.Alerts = slices.DeleteFunc(sight.Picture.Alerts, func(a DisclosedAlert) bool {
		return slices.ContainsFunc(s.Picture.Alerts, func(other DisclosedAlert) bool { return other.ID == a.ID })
	})
	return x
}
