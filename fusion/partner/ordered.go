package partner

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// Ordered returns an order's entries for the partners that read its groups, and for their devices that work here.
// They equal the entries of those that listen, but are absent.
func Ordered(v *state.View, groups []fusion.Number, exercise string, now time.Time) (list []state.RollEntry, _ error) {
	partners, err := holders(v, state.DisclosedMessages, state.MillisOf(now), func(x scope) bool {
		return x.admitsMark(exercise) &&
			slices.ContainsFunc(x.Groups, func(n fusion.Number) bool { return slices.Contains(groups, n) })
	})
	if len(partners) == 0 {
		return nil, err
	}
	add := func(unit fusion.Number, name, net string) {
		list = append(list, state.RollEntry{Unit: unit, Name: name, Net: net, State: state.RollWaiting, Absent: true})
	}
	s := survey{view: v}
	devices, devicesErr := v.TAKDevices()
	for _, p := range partners {
		add(p.Unit, p.Name, SiteNet(p.ID))
		for _, d := range devices {
			if d.Partner != p.ID {
				continue
			}
			u, noUnit := v.Unit(d.Unit)
			if f, noFix := v.Fix(d.Unit); s.note(noUnit) && s.note(noFix) && notify.WorksHere(f, now) {
				add(d.Unit, u.Name, DeviceNet(VoiceID(d)))
			}
		}
	}
	return list, cmp.Or(err, devicesErr, s.err)
}
